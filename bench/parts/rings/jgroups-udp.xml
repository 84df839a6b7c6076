<!-- Copyright 2026 The Carillon authors; SPDX-License-Identifier: Apache-2.0. JGroups' own UDP defaults, with SEQUENCER. -->
<config xmlns="urn:org:jgroups">
    <UDP bind_addr="${bench.address}" mcast_addr="228.8.8.8" mcast_port="45588" ip_ttl="2" diag.enabled="false"/>
    <PING/>
    <MERGE3/>
    <FD_SOCK2 port_range="0"/>
    <FD_ALL3 timeout="40s" interval="5s"/>
    <VERIFY_SUSPECT2/>
    <pbcast.NAKACK2 xmit_interval="0.5s"/>
    <UNICAST3 xmit_interval="0.5s"/>
    <pbcast.STABLE desired_avg_gossip="50s" max_bytes="4M"/>
    <pbcast.GMS join_timeout="1s" print_local_addr="false"/>
    <UFC max_credits="4M" min_threshold="0.4"/>
    <MFC max_credits="4M" min_threshold="0.4"/>
    <SEQUENCER/>
    <FRAG2 frag_size="60K"/>
</config>
