{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The name of the StatefulSet and of the service for applications. It leaves room for suffixes in labels of 63 characters. */}}
{{- define "carillon.name" -}}
{{- $name := .Values.fullnameOverride | default .Release.Name -}}
{{- if gt (len $name) 40 }}{{ fail "the name of the release must have at most 40 characters, unless you set fullnameOverride" }}{{ end -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" $name) -}}
{{ fail "the name of the release is also that of a service, so it must begin with a letter, and have no dot. Or set fullnameOverride" }}
{{- end -}}
{{ $name }}
{{- end }}

{{- /* Under another name the nodes would get new volumes, and begin an empty cluster. A dependency's alias is its chart's name. */}}
{{- define "carillon.requireSameName" -}}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items -}}
{{- $isOfRelease := eq (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name -}}
{{- $isOfChart := regexMatch (printf `^%s-\d+\.` $.Chart.Name) (dig "labels" "helm.sh/chart" "" .metadata) -}}
{{- if and $isOfRelease $isOfChart (ne .metadata.name (include "carillon.name" $)) -}}
{{ fail (printf "the nodes would lose sight of their volumes under another name: keep fullnameOverride=%s" .metadata.name) }}
{{- end -}}
{{- end -}}
{{- end }}

{{- /*
For a Secret that the chart generates. Under helm template and Argo CD the chart cannot read it, and draws other values at each run, so
the API server must refuse those. Each namespace has that ConfigMap, but with --create-namespace the release's own does not exist yet.
*/}}
{{- define "carillon.neverReplaced" -}}
{{- if not (lookup "v1" "ConfigMap" .Release.Namespace "kube-root-ca.crt") -}}
{{- if not (lookup "v1" "ConfigMap" "default" "kube-root-ca.crt") }}immutable: true{{ end -}}
{{- end -}}
{{- end }}

{{- /* An upgrade with --reuse-values from a chart without this value has none. */}}
{{- define "carillon.server" -}}
{{ .Values.server | default "mariadb" }}
{{- end }}

{{- /*
The number of empty pods that begin a cluster. If it fell with replicas, a pod that has lost its volume would begin a second cluster while
the pods with the data are away. The claims remember the pods of kubectl scale, and those of a release that was uninstalled.
*/}}
{{- define "carillon.expect" -}}
{{- $name := include "carillon.name" . -}}
{{- $before := lookup "v1" "ConfigMap" .Release.Namespace $name -}}
{{- /* An upgrade that cannot see the former count assumes the default. */ -}}
{{- $count := max .Values.replicas .Values.expect (dig "data" "expect" (ternary 3 1 .Release.IsUpgrade) $before) -}}
{{- range until 15 -}}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .) }}{{ $count = max $count (add1 .) }}{{ end -}}
{{- end -}}
{{ $count }}
{{- end }}

{{- /* It changes whenever an upgrade may restart the nodes. */}}
{{- define "carillon.rollout" -}}
{{- $values := omit .Values "replicas" "expect" "endpoints" "service" "metrics" "tls" "storage" "global" "enabled" "networkPolicy" -}}
{{ list .Chart.Version (include "carillon.tls" .) $values | toJson | sha256sum }}
{{- end }}

{{- define "carillon.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "carillon.release" -}}
app.kubernetes.io/name: carillon
app.kubernetes.io/instance: {{ include "carillon.name" . | quote }}
{{- end }}

{{- define "carillon.labels" -}}
{{ include "carillon.release" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ replace "+" "_" .Chart.Version }}
{{- end }}

{{- define "carillon.nodes" -}}
{{ include "carillon.release" . }}
app.kubernetes.io/component: node
{{- end }}

{{- define "carillon.endpoints" -}}
{{ include "carillon.release" . }}
app.kubernetes.io/component: endpoint
{{- end }}

{{- define "carillon.passwords" -}}
{{ .Values.existingSecret | default (include "carillon.name" .) }}
{{- end }}

{{- define "carillon.tls" -}}
{{- if and .Values.tls.issuerRef (ne .Values.tls.source "cert-manager") -}}
{{ fail "tls.issuerRef is set, so set tls.source=cert-manager" }}
{{- else if eq .Values.tls.source "secret" -}}
{{ required "tls.source is secret, so name it in tls.existingSecret" .Values.tls.existingSecret }}
{{- else if .Values.tls.existingSecret -}}
{{ fail "tls.existingSecret is set, so set tls.source=secret" }}
{{- else -}}
{{ include "carillon.name" . }}-tls
{{- end -}}
{{- end }}

{{- /* The names under which clients may verify the certificate, with blanks between. */}}
{{- define "carillon.hosts" -}}
{{- range list (include "carillon.name" .) (printf "%s-reads" (include "carillon.name" .)) -}}
{{ . }} {{ . }}.{{ $.Release.Namespace }} {{ . }}.{{ $.Release.Namespace }}.svc {{ . }}.{{ include "carillon.domain" $ }}{{ " " }}
{{- end -}}
localhost {{ join " " .Values.tls.extraHosts }}
{{- end }}

{{- /* What the pods of nodes and endpoints share. They pass the pod security level "restricted", and have no token for the API. */}}
{{- define "carillon.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- if ne (toString .Values.userId) "assigned" }}
  {{- range list "runAsUser" "runAsGroup" "fsGroup" }}
  {{ . }}: {{ $.Values.userId | default 999 | int64 }}
  {{- end }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "carillon.image" -}}
{{- $repository := .Values.image.repository | default (ternary "carillon-mysql" "carillon" (eq (include "carillon.server" .) "mysql")) -}}
{{- /* Helm would print a large number with an exponent. */ -}}
{{- $tag := ternary .Values.image.tag (int64 .Values.image.tag) (kindIs "string" .Values.image.tag) -}}
image: {{ printf "%s:%v" $repository $tag | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{- define "carillon.container" -}}
{{ include "carillon.image" . }}
# Commands, so that the pod's events show why it is not ready. Liveness does not depend on being synced.
readinessProbe:
  exec: {command: [carillon, run, ready]}
  periodSeconds: 3
  timeoutSeconds: 10
  failureThreshold: 2
livenessProbe:
  exec: {command: [carillon, run, live]}
  periodSeconds: 15
  timeoutSeconds: 10
  failureThreshold: 4
{{- end }}

{{- /* The name of the headless service has all nodes' addresses, so that scaling changes no pod. */}}
{{- define "carillon.env" -}}
- {name: CARILLON_NODES, value: {{ include "carillon.name" . }}-nodes.{{ include "carillon.domain" . }}}
- {name: CARILLON_HTTP_TOKEN_FILE, value: /etc/carillon/secrets/http-token}
{{- end }}

{{- /* No Secret is mounted by subPath, which would hide new certificates from running pods. */}}
{{- define "carillon.mounts" -}}
- {name: run, mountPath: /run/mysqld}
- {name: tmp, mountPath: /tmp}
- {name: tls, mountPath: /etc/carillon/tls, readOnly: true}
- {name: secrets, mountPath: /etc/carillon/secrets, readOnly: true}
{{- end }}

{{- define "carillon.volumes" -}}
- {name: run, emptyDir: {}}
- {name: tmp, emptyDir: {}}
- {name: tls, secret: {secretName: {{ include "carillon.tls" . | quote }}, defaultMode: 288}}
{{- end }}
