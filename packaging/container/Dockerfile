# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# The image of Carillon with Debian's MariaDB or MySQL. In the root of a checkout, after mvn -DskipTests package:
#
#   docker build -f packaging/container/Dockerfile -t carillon .
#   docker build -f packaging/container/Dockerfile -t carillon-mysql --build-arg SERVER=mysql --build-arg BASE=debian:sid-slim .
#
# build-image beside this file makes the same image without a registry and without a container engine.
ARG BASE=debian:13-slim

FROM $BASE AS debian
ARG SERVER=mariadb
COPY packaging/container/install packaging/container/*.cnf build/record-aot target/carillon_*.deb /tmp/carillon/
RUN CARILLON_IMAGE_BUILD=1 /tmp/carillon/install "$SERVER" /tmp/carillon/carillon_*_"$(dpkg --print-architecture)".deb \
    && rm -r /tmp/carillon

# One layer, so that what the installation has removed takes no room.
FROM scratch
COPY --from=debian / /
ENV PATH=/usr/sbin:/usr/bin LANG=C.UTF-8 MARIADB_HOME=/run/mysqld MYSQL_HOME=/run/mysqld
USER 999:999
VOLUME /var/lib/mysql
EXPOSE 3306 3307 3308
HEALTHCHECK --interval=5s --timeout=10s --start-period=10m CMD ["carillon", "run", "ready"]
ENTRYPOINT ["carillon", "run"]
