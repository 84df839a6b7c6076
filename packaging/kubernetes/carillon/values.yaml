# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# docs/kubernetes.md explains these values, and values.schema.json checks them.

# The name of the StatefulSet and of the service for applications. Empty: that of the release. It cannot change later.
fullnameOverride: ''

# mariadb or mysql. It cannot change later, since neither server opens the other's volumes.
server: mariadb

# Push the image for that server to your registry: docs/containers.md.
image:
  # Empty: carillon, or carillon-mysql.
  repository: ''
  # A digest may follow, as in 1.0@sha256:...
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []

# Database nodes. Choose an odd number.
replicas: 3
# A cluster bootstraps only with at least this number of empty pods. The chart remembers the highest number of replicas by itself, but not under
# helm template or Argo CD: there, set this to the usual number.
expect: 0
# RollingUpdate: a change restarts the nodes one after the other. OnDelete: a pod takes the change when you delete it, as for a repair.
updateStrategy: RollingUpdate
# So long at most a node that is told to stop stays, while the cluster cannot spare it.
stopWaitSeconds: 300

# Made at the first start only. Empty: no database, or no user. The users root and mysql always exist.
database: app
user: app
# A Secret of your own, with the keys root-password, password and http-token. Empty: the chart makes random ones.
existingSecret: ''
# A ConfigMap with scripts for the first start, as in /docker-entrypoint-initdb.d of MariaDB's and MySQL's images.
initScriptsConfigMap: ''

# Lines of the server's section in my.cnf. A change restarts the nodes one after the other.
config: |
  innodb_buffer_pool_size = 256M
# Provider options, as in wsrep_provider_options.
options: ''
# More variables for the nodes' containers.
env: []

# Beside the buffer pool, a limit on memory must allow 2.5Gi for the server, its sidecar and its endpoint, and 1Gi for backups.
resources:
  requests: {cpu: 250m, memory: 1Gi}

storage:
  # For the data and for the log of write sets, which takes 1 GB and more.
  size: 10Gi
  # Empty: the cluster's default class. A hyphen: volumes without a class.
  className: ''
  # The data directory within each volume; empty for the volume's root. Set it to begin from an existing volume. It cannot change later.
  subPath: mysql

# The cluster archives every commit, and takes bases. Their schedule belongs in options, as in carillon.backup.keep=P30D.
backup:
  # s3://BUCKET/PATH, or a directory such as /backups. Empty: no backup.
  place: ''
  # A Secret of your own. Its entry key encrypts the backup, and s3.conf has a bucket's endpoint and keys. Keep a copy of it elsewhere.
  existingSecret: ''
  # For a directory: a claim that all pods can write (ReadWriteMany). It is mounted at the place.
  existingClaim: ''
  # With false the Secret needs no entry key, and whoever can read the place can read the data.
  encrypted: true

# The cluster begins with the data of a backup. This has no effect unless all volumes are empty.
restoreFrom:
  place: ''
  # A time with its zone, such as 2027-03-14T09:26:00Z, or the last seqno to restore. Both empty: the end of the archive.
  until: ''
  seqno: ''
  # Needed if several branches in the place have that target. The log of the first pod then lists them.
  branch: ''
  # Empty: those of backup.
  existingSecret: ''
  existingClaim: ''
  encrypted: true

tls:
  # generated: the chart makes a CA and a certificate. secret: existingSecret has them. cert-manager: issuerRef issues them.
  source: generated
  # With generated: a higher number signs a new certificate with the same CA.
  revision: 1
  # With secret: it has the keys tls.crt, tls.key and ca.crt.
  existingSecret: ''
  # With cert-manager: an issuer of a CA that signs nothing else. Empty: the chart makes such an issuer.
  issuerRef: {}
  # More names or addresses for the certificate, such as that of a load balancer. With generated, raise the revision after a change.
  extraHosts: []

# The user and group of all pods. With the word assigned the chart names none, so that OpenShift can.
userId: 999
# An existing service account, as for the identity in a mesh. The pods get no token.
serviceAccountName: ''

# preferred: nodes share a machine only if there is no other. required: never.
spreading: preferred
nodeSelector: {}
tolerations: []
podAnnotations: {}
podLabels: {}
priorityClassName: ''
clusterDomain: cluster.local

# Applications connect to these pods, which keep their sessions while nodes restart.
endpoints:
  replicas: 2
  # As on the command line of carillon endpoint, such as --hold=30s.
  options: []
  # A limit on memory must allow 1Gi.
  resources:
    requests: {cpu: 100m, memory: 256Mi}

service:
  type: ClusterIP
  annotations: {}

# The release's own pods always reach each other and DNS. The three lists of peers are as in the field from of a NetworkPolicy.
networkPolicy:
  enabled: false
  # Who may send SQL. The default is every pod of the namespace.
  clients: [{podSelector: {}}]
  # The pods of applications that have an endpoint of their own.
  endpoints: []
  # Who may read metrics and the live page.
  monitoring: []
  # Further rules for what the pods may reach, such as a store for backups. The default allows everything.
  egress: [{}]

metrics:
  # Needs the Prometheus Operator.
  podMonitor: false
  labels: {}
