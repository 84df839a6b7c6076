{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $name := include "carillon.name" . }}
{{- $hosts := list }}
{{- $addresses := list }}
{{- range include "carillon.hosts" . | splitList " " | compact }}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $addresses = append $addresses . }}{{ else }}{{ $hosts = append $hosts . }}{{ end }}
{{- end }}
{{- if eq .Values.tls.source "generated" }}
{{- /* An upgrade must never make another CA: a restarted node could not join the others. */}}
{{- $keptCa := (lookup "v1" "Secret" .Release.Namespace (printf "%s-ca" $name)).data }}
{{- $ca := dict }}
{{- if $keptCa }}
{{- $ca = buildCustomCert (get $keptCa "tls.crt") (get $keptCa "tls.key") }}
{{- else }}
{{- $ca = genCA (printf "Carillon CA of %s" $name) 7300 }}
{{- end }}
{{- $kept := lookup "v1" "Secret" .Release.Namespace (include "carillon.tls" .) }}
{{- $revision := toString .Values.tls.revision }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-ca
  labels: {{- include "carillon.labels" . | nindent 4 }}
type: kubernetes.io/tls
{{ include "carillon.neverReplaced" . }}
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "carillon.tls" . }}
  labels: {{- include "carillon.labels" . | nindent 4 }}
  annotations: {carillon/revision: {{ quote $revision }}}
type: kubernetes.io/tls
{{ include "carillon.neverReplaced" . }}
data:
  ca.crt: {{ b64enc $ca.Cert }}
  {{- if and $keptCa (eq (dig "metadata" "annotations" "carillon/revision" "" $kept) $revision) }}
  tls.crt: {{ get $kept.data "tls.crt" }}
  tls.key: {{ get $kept.data "tls.key" }}
  {{- else }}
  {{- $signed := genSignedCert $name $addresses $hosts 3650 $ca }}
  tls.crt: {{ b64enc $signed.Cert }}
  tls.key: {{ b64enc $signed.Key }}
  {{- end }}
{{- else if eq .Values.tls.source "cert-manager" }}
{{- if not .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  isCA: true
  commonName: Carillon CA of {{ $name }}
  secretName: {{ $name }}-ca
  duration: 175200h
  # A CA with another key would admit none of the running nodes.
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-ca
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  ca: {secretName: {{ $name }}-ca}
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "carillon.tls" . }}
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  commonName: {{ $name }}
  dnsNames: {{ toJson $hosts }}
  {{- with $addresses }}
  ipAddresses: {{ toJson . }}
  {{- end }}
  secretName: {{ include "carillon.tls" . }}
  # Renewed before carillon status warns, 30 days ahead.
  duration: 8760h
  renewBefore: 1440h
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA}
  issuerRef: {{ .Values.tls.issuerRef | default (dict "name" (printf "%s-ca" $name)) | toJson }}
{{- end }}
