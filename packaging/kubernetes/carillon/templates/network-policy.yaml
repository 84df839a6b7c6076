{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if (.Values.networkPolicy).enabled }}
{{- /* An upgrade with --reuse-values from an earlier chart lacks the defaults. */}}
{{- $policy := .Values.networkPolicy }}
{{- $own := dict "podSelector" (dict "matchLabels" (include "carillon.release" . | fromYaml)) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "carillon.name" . }}
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  podSelector: {{ toJson $own.podSelector }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{{ toJson $own }}]
    {{- /* A rule with an empty list would admit everybody. */}}
    {{- with dig "clients" (list (dict "podSelector" dict)) $policy }}
    - from: {{ toJson . }}
      ports: [{port: 3307}, {port: 3308}]
    {{- end }}
    {{- with $policy.endpoints }}
    - from: {{ toJson . }}
      ports: [{port: 4569}]
    {{- end }}
    {{- with $policy.monitoring }}
    - from: {{ toJson . }}
      ports: [{port: 9200}, {port: 9308}]
    {{- end }}
  egress:
    - to: [{{ toJson $own }}]
    # The pods of OpenShift's DNS listen at 5353.
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}]
    {{- range dig "egress" (list dict) $policy }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
