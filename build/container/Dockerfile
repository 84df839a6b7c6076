# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# The development image, in which build/in-container runs ./quickstart and ./verify. Its context is build/.
# The image for production is that of packaging/container.
FROM docker.io/library/debian:13-slim

COPY packages.txt /tmp/
# The JDK's package needs the directory of the man pages. The two libraries are for the MySQL of build/fetch-mysql.
RUN mkdir -p /usr/share/man/man1 && apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
        $(awk '!/^#/ { print $1 }' /tmp/packages.txt) ca-certificates curl tini libaio1t64 libnuma1 \
    && apt-get clean && rm -rf /var/lib/apt/lists/* /tmp/packages.txt \
    && useradd --create-home --uid 1000 --shell /bin/bash developer \
    && install -d -o developer -g developer /home/developer/carillon
COPY container/receive-checkout container/relay-ports /usr/local/bin/
RUN chmod 755 /usr/local/bin/receive-checkout /usr/local/bin/relay-ports

USER developer
ENV LANG=C.UTF-8
WORKDIR /home/developer/carillon
# Without an init process, servers that have exited would stay as zombies and look alive.
ENTRYPOINT ["tini", "--"]
CMD ["sleep", "infinity"]
