# shellcheck shell=bash
# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Certificates and passwords for a cluster that has no other source of them, as in compose.yaml.

make_secrets() {
    local name key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650)
    cd "$1" && [ -w . ] || fail "user $(id -un) cannot write to the directory $1"
    umask 077
    for name in root-password password http-token; do
        [ -s $name ] || random_word >$name
    done
    [ -s backup-key ] || openssl rand -hex 32 >backup-key
    if [ ! -s tls.crt ]; then
        # The CA signs one certificate, for all nodes. Its key is not kept, so nobody can admit another node.
        openssl req -x509 "${key[@]}" -subj '/CN=Carillon CA' -keyout ca.key -out ca.crt 2>openssl.log &&
            openssl req -x509 "${key[@]}" -subj /CN=carillon -CA ca.crt -CAkey ca.key -addext basicConstraints=critical,CA:FALSE \
                -addext subjectAltName=DNS:endpoint,DNS:localhost,IP:127.0.0.1 -keyout tls.key -out tls.new 2>openssl.log ||
            fail "openssl cannot make the certificates: $(cat openssl.log)"
        rm ca.key openssl.log
        mv tls.new tls.crt
    fi
    sync --file-system .
    say "The certificates and passwords are in $1"
}
