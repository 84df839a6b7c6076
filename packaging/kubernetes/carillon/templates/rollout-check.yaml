{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- /* A disruption budget does not limit rollouts, so this hook refuses an upgrade whose rollout would stop the cluster. */}}
{{- $name := include "carillon.name" . }}
{{- $before := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $isChanged := ne (dig "metadata" "annotations" "checksum/rollout" "" $before) (include "carillon.rollout" .) }}
{{- if and $isChanged (gt (int .Values.replicas) 1) (ne (.Values.updateStrategy | default "") "OnDelete") }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-rollout-check
  labels: {{- include "carillon.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      {{- $labels := set (include "carillon.release" . | fromYaml) "app.kubernetes.io/component" "rollout-check" }}
      labels: {{ merge $labels .Values.podLabels | toJson }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "carillon.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: check
          {{- include "carillon.image" . | nindent 10 }}
          resources: {{ toJson .Values.endpoints.resources }}
          command: [bash, -c, {{ .Files.Get "rollout-check.sh" | replace "$" "$$" | quote }}, rollout-check]
          args: [{{ quote $name }}, {{ quote .Values.replicas }}, {{ $name }}-nodes.{{ include "carillon.domain" . }}]
{{- end }}
