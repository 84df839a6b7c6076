{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if .Values.metrics.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "carillon.name" . }}
  labels:
    {{- include "carillon.labels" . | nindent 4 }}
    {{- range $label, $value := .Values.metrics.labels }}
    {{ $label }}: {{ quote $value }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "carillon.release" . | nindent 6 }}
  podMetricsEndpoints:
    {{- range $port, $job := dict "sidecar-http" "carillon" "endpoint-http" "carillon-endpoint" }}
    - port: {{ $port }}
      authorization:
        credentials: {name: {{ include "carillon.passwords" $ | quote }}, key: http-token}
      # The packaged alerts and dashboard go by these labels.
      relabelings:
        - {targetLabel: job, replacement: {{ $job }}}
        - {targetLabel: carillon_cluster, replacement: {{ $.Release.Namespace }}/{{ include "carillon.name" $ }}}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
    {{- end }}
{{- end }}
