{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $name := include "carillon.name" . }}
{{- include "carillon.requireSameName" . }}
{{- $server := include "carillon.server" . }}
{{- $expect := include "carillon.expect" . }}
{{- $backupStorage := include "carillon.backupStorage" . | fromJson }}
{{- /* An upgrade with --reuse-values from an earlier chart lacks these values. */}}
{{- $stopWait := int (ternary .Values.stopWaitSeconds 300 (hasKey .Values "stopWaitSeconds")) }}
{{- $subPath := dig "subPath" "mysql" .Values.storage }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace $name }}
{{- $before := dig "data" "sub-path" "mysql" . }}
{{- if ne $before $subPath }}
{{- fail (printf "storage.subPath cannot change from %q to %q, since the nodes would lose sight of their data" $before $subPath) }}
{{- end }}
{{- end }}
{{- if and (gt (int $expect) 1) (regexMatch `(?im)^\s*(loose[-_])?wsrep[-_]new[-_]cluster\s*(=\W*(1|on|true)|#|$)` .Values.config) }}
{{- fail "config has wsrep_new_cluster, so each pod would begin a cluster. Remove it, and run 'carillon bootstrap --force' in one pod" }}
{{- end }}
{{- if has .Values.user (list "root" "mysql") }}
{{- fail (printf "user is %s, which always exists: choose another name for the application's account" .Values.user) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "carillon.labels" . | nindent 4 }}
data:
  # In files and not in the pods' variables, so that scaling restarts nothing. A pod reads them when it starts.
  expect: {{ quote $expect }}
  replicas: {{ .Values.replicas | quote }}
  sub-path: {{ quote $subPath }}
  my.cnf: {{ printf "[%s]\n%s\n" (ternary "mysqld" "mariadb" (eq $server "mysql")) .Values.config | quote }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "carillon.labels" . | nindent 4 }}
  annotations: {checksum/rollout: {{ include "carillon.rollout" . | quote }}}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No pod is ready without a majority, so none may wait for another one to be ready.
  podManagementPolicy: Parallel
  {{- if eq (.Values.updateStrategy | default "") "OnDelete" }}
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  {{- else }}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- end }}
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "carillon.nodes" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "carillon.nodes" . | fromYaml) .Values.podLabels | toJson }}
      annotations: {{ merge (dict "checksum/config" (sha256sum .Values.config)) .Values.podAnnotations | toJson }}
    spec:
      {{- include "carillon.pod" . | nindent 6 }}
      # Beside the wait, a drain takes 15 seconds at most, and InnoDB may have much to flush.
      terminationGracePeriodSeconds: {{ add $stopWait 300 }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.spreading "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "carillon.nodes" . | nindent 18 }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ . }}
                labelSelector:
                  matchLabels: {{- include "carillon.nodes" $ | nindent 20 }}
            {{- end }}
      containers:
        - name: node
          {{- include "carillon.container" . | nindent 10 }}
          {{- if or (.Values.backup).place (.Values.restoreFrom).place }}
          # An older image fails at this word. It would ignore the variables, and so archive nothing, or begin with empty data.
          args: [node-with-backups]
          {{- end }}
          resources: {{ toJson .Values.resources }}
          ports:
            - {name: server, containerPort: 3306}
            - {name: reads, containerPort: 3308}
            - {name: replication, containerPort: 4567}
            - {name: sidecar-http, containerPort: 9200}
            - {name: endpoint-http, containerPort: 9308}
          env:
            {{- include "carillon.env" . | nindent 12 }}
            # A node refuses the image of the other server, which would ignore the settings.
            - {name: CARILLON_SERVER, value: {{ $server }}}
            - {name: CARILLON_CLUSTER_NAME, value: {{ quote $name }}}
            - {name: CARILLON_NODE_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: CARILLON_NODE_ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: CARILLON_EXPECT_FILE, value: /etc/mysql/conf.d/expect}
            - {name: CARILLON_REPLICAS_FILE, value: /etc/mysql/conf.d/replicas}
            - {name: CARILLON_STOP_WAIT, value: {{ quote $stopWait }}}
            - {name: CARILLON_OPTIONS, value: {{ replace "$" "$$" .Values.options | quote }}}
            - {name: MARIADB_ROOT_PASSWORD_FILE, value: /etc/carillon/secrets/root-password}
            - {name: MARIADB_DATABASE, value: {{ replace "$" "$$" .Values.database | quote }}}
            {{- with .Values.user }}
            - {name: MARIADB_USER, value: {{ replace "$" "$$" . | quote }}}
            - {name: MARIADB_PASSWORD_FILE, value: /etc/carillon/secrets/password}
            {{- end }}
            {{- include "carillon.backupEnv" . | trim | nindent 12 }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          volumeMounts:
            {{- include "carillon.mounts" . | nindent 12 }}
            # By default not the volume's root, where snapshots would meet lost+found.
            - {name: data, mountPath: /var/lib/mysql, subPath: {{ quote $subPath }}}
            - {name: config, mountPath: /etc/mysql/conf.d, readOnly: true}
            {{- if .Values.initScriptsConfigMap }}
            - {name: scripts, mountPath: /docker-entrypoint-initdb.d, readOnly: true}
            {{- end }}
            {{- range $backupStorage.mounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- include "carillon.volumes" . | nindent 8 }}
        - {name: secrets, secret: {secretName: {{ include "carillon.passwords" . | quote }}, defaultMode: 288}}
        - {name: config, configMap: {name: {{ $name }}}}
        {{- with .Values.initScriptsConfigMap }}
        - {name: scripts, configMap: {name: {{ quote . }}}}
        {{- end }}
        {{- range $backupStorage.volumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{- include "carillon.nodes" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "carillon.nodes" . | nindent 6 }}
