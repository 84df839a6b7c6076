{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- if not .Values.existingSecret }}
{{- $name := include "carillon.name" . }}
{{- $before := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "carillon.labels" . | nindent 4 }}
  # The volumes outlive the release, and the data in them has these passwords.
  annotations: {helm.sh/resource-policy: keep, argocd.argoproj.io/sync-options: 'Prune=false,Delete=false'}
{{ include "carillon.neverReplaced" . }}
data:
  {{- range list "root-password" "password" "http-token" }}
  {{ . }}: {{ get $before . | default (randAlphaNum 32 | b64enc) }}
  {{- end }}
{{- end }}
