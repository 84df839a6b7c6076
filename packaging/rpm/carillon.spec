# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# build/package-rpm defines the version, the release, the oldest glibc, and the staged tree.

# The AOT cache fits only jars that have their contents and times, so nothing is repacked, stripped or dated anew.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global clamp_mtime_to_source_date_epoch 0
%global build_mtime_policy %{nil}
%global _build_id_links none
%global _binary_payload w6.gzdio
%global _binary_filedigest_algorithm 8
%global _buildhost carillon
%global _rpmfilename %%{NAME}-%%{VERSION}-%%{RELEASE}.%%{ARCH}.rpm

Name:           carillon
Version:        %{carillon_version}
Release:        %{carillon_release}
Summary:        Synchronous multi-master replication for MariaDB and MySQL
Group:          Applications/Databases
Packager:       The Carillon authors
# THIRD-PARTY.md has the licences of the libraries and of the Java runtime.
License:        Apache-2.0 AND GPL-2.0-or-later
# The libraries of the Java runtime are private, and must not satisfy other packages.
AutoReqProv:    no
Requires:       libc.so.6(GLIBC_%{needed_glibc})(64bit), libstdc++.so.6()(64bit), libz.so.1()(64bit)
Requires:       bash, coreutils, findutils, grep, iproute, sed, tar, util-linux
Requires(pre):  shadow-utils
Requires(post): (policycoreutils if selinux-policy-targeted)
Recommends:     socat

%description
Every node takes writes, and every node has the same rows in the same order
of commits. The package holds the provider that the database server loads,
its sidecar, the arbitrator, the endpoint for applications, and a Java runtime.

%prep

%build

%install
cp -al '%{stage}/.' '%{buildroot}'
cd '%{buildroot}'
rm -r etc/apparmor.d
install -d var/lib/carillon usr/lib64/mysql/plugin
ln -s ../../../lib/carillon/lib/libcarillon_mysql.so usr/lib64/mysql/plugin/

%pre
# As the servers' packages make them, which may come later, or never on an arbitrator's machine.
getent group mysql >/dev/null || groupadd --system --force --gid 27 mysql
getent passwd mysql >/dev/null || useradd --system $(getent passwd 27 >/dev/null || echo --uid 27) --gid mysql --no-create-home \
    --home-dir /var/lib/mysql --shell /sbin/nologin --comment 'MySQL Server' mysql

%post
/usr/lib/carillon/libexec/register "$([ "$1" = 1 ] && echo install || echo upgrade)"

%triggerin -- selinux-policy-targeted
# The policy may be installed after this package.
/usr/lib/carillon/libexec/register install

%preun
[ "$1" != 0 ] || /usr/lib/carillon/libexec/register remove

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload

%files
%dir /etc/carillon
%config(noreplace) /etc/carillon/*.conf
%config(noreplace) /etc/default/carillon-standby
/usr/bin/*
/usr/lib/carillon
/usr/lib/firewalld/services/*
/usr/lib/ocf/resource.d/carillon
/usr/lib/systemd/system/*
/usr/lib64/mysql/plugin/*
/usr/share/bash-completion/completions/*
/usr/share/selinux/packages/*
%doc /usr/share/doc/carillon
%doc /usr/share/man/man1/*
%dir %attr(0700, mysql, mysql) /var/lib/carillon

%changelog
* Fri Jan 01 2027 The Carillon authors - %{version}-%{release}
- CHANGELOG.md says what has changed.
