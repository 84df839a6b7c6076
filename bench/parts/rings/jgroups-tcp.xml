<!-- Copyright 2026 The Carillon authors; SPDX-License-Identifier: Apache-2.0. JGroups' own TCP defaults, with SEQUENCER. -->
<config xmlns="urn:org:jgroups">
    <TCP bind_addr="${bench.address}" bind_port="7800" port_range="0" diag.enabled="false"/>
    <TCPPING initial_hosts="${bench.hosts}" port_range="0"/>
    <MERGE3/>
    <FD_SOCK2 port_range="0"/>
    <FD_ALL3 timeout="40s" interval="5s"/>
    <VERIFY_SUSPECT2/>
    <pbcast.NAKACK2 use_mcast_xmit="false"/>
    <UNICAST3/>
    <pbcast.STABLE desired_avg_gossip="50s" max_bytes="4M"/>
    <pbcast.GMS join_timeout="1s" print_local_addr="false"/>
    <UFC max_credits="10M" min_threshold="0.4"/>
    <MFC max_credits="10M" min_threshold="0.4"/>
    <SEQUENCER/>
    <FRAG2 frag_size="60K"/>
</config>
