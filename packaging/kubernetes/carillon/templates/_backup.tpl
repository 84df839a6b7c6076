{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}

{{- /* The values of backup, as JSON. An upgrade with --reuse-values from an earlier chart lacks some or all of them. */}}
{{- define "carillon.backup" -}}
{{- $values := .Values.backup | default dict -}}
{{ mergeOverwrite (dict "name" "backup" "id" "backup" "encrypted" true) $values | toJson }}
{{- end }}

{{- /* Likewise those of restoreFrom. Secret and claim are those of backup, unless it names its own. */}}
{{- define "carillon.restore" -}}
{{- $backup := include "carillon.backup" . | fromJson -}}
{{- $values := mergeOverwrite (dict "name" "restoreFrom" "id" "restore" "encrypted" true) (.Values.restoreFrom | default dict) -}}
{{- if and (not $values.place) (or $values.until $values.seqno $values.branch $values.existingSecret $values.existingClaim) -}}
{{ fail "restoreFrom has values, so set restoreFrom.place, too. Without it the cluster would begin with empty data" }}
{{- else if and $values.until $values.seqno -}}
{{ fail "both restoreFrom.until and restoreFrom.seqno are set: remove one of them" }}
{{- end -}}
{{- $_ := set $values "existingSecret" ($values.existingSecret | default $backup.existingSecret) -}}
{{- $_ := set $values "existingClaim" ($values.existingClaim | default $backup.existingClaim) -}}
{{ toJson $values }}
{{- end }}

{{- /* The variables that name the files in the Secret of one of these two. A missing file is an error, and never means "in clear". */}}
{{- define "carillon.placeFiles" -}}
{{- $isBucket := hasPrefix "s3://" .place -}}
{{- if and (or $isBucket .encrypted) (not .existingSecret) -}}
{{ fail (printf "%s.place is set, so name the Secret with its keys in %s.existingSecret" .name .name) }}
{{- else if not (or $isBucket .existingClaim) -}}
{{ fail (printf "%s.place is a directory, so name a claim that all pods can mount in %s.existingClaim" .name .name) }}
{{- end -}}
- {name: CARILLON_{{ upper .id }}_KEY_FILE, value: "{{ if .encrypted }}/etc/carillon/{{ .id }}/key{{ end }}"}
- {name: CARILLON_{{ upper .id }}_S3_FILE, value: "{{ if $isBucket }}/etc/carillon/{{ .id }}/s3.conf{{ end }}"}
{{- end }}

{{- define "carillon.backupEnv" -}}
{{- $backup := include "carillon.backup" . | fromJson -}}
{{- $restore := include "carillon.restore" . | fromJson -}}
{{- if $backup.place }}
- {name: CARILLON_BACKUP, value: {{ replace "$" "$$" $backup.place | quote }}}
{{ include "carillon.placeFiles" $backup }}
{{- end }}
{{- if $restore.place }}
- {name: CARILLON_RESTORE_FROM, value: {{ replace "$" "$$" $restore.place | quote }}}
{{ include "carillon.placeFiles" $restore }}
- {name: CARILLON_RESTORE_UNTIL, value: {{ $restore.until | default "" | replace "$" "$$" | quote }}}
- {name: CARILLON_RESTORE_BRANCH, value: {{ $restore.branch | default "" | replace "$" "$$" | quote }}}
{{- /* Helm would print a large number with an exponent. */}}
- {name: CARILLON_RESTORE_SEQNO, value: "{{ with $restore.seqno }}{{ int64 . }}{{ end }}"}
{{- end }}
{{- end }}

{{- /*
The lists `volumes` and `mounts` for both places, as JSON. The Secret of a restore is optional, so that pods still start when it has been
deleted after the restore.
*/}}
{{- define "carillon.backupStorage" -}}
{{- $volumes := list }}{{ $mounts := list }}{{ $claims := dict -}}
{{- range list (include "carillon.backup" . | fromJson) (include "carillon.restore" . | fromJson) -}}
{{- $isRestore := eq .id "restore" -}}
{{- if and .place .existingSecret -}}
{{- $volumes = append $volumes (dict "name" .id "secret" (dict "secretName" .existingSecret "defaultMode" 288 "optional" $isRestore)) -}}
{{- $mounts = append $mounts (dict "name" .id "mountPath" (print "/etc/carillon/" .id) "readOnly" true) -}}
{{- end -}}
{{- if hasPrefix "/" (.place | default "") -}}
{{- if ne (hasKey $claims .place) (has .existingClaim (values $claims)) -}}
{{ fail "a claim is mounted at its place, so backup and restoreFrom need the same place and the same claim, or must differ in both" }}
{{- else if not (hasKey $claims .place) -}}
{{- $_ := set $claims .place .existingClaim -}}
{{- $volumes = append $volumes (dict "name" (print .id "-place") "persistentVolumeClaim" (dict "claimName" .existingClaim)) -}}
{{- $mounts = append $mounts (dict "name" (print .id "-place") "mountPath" .place "readOnly" $isRestore) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if (.Values.backup).place -}}
{{- /* `carillon backup verify` and the restore of one table have their scratch server there. */ -}}
{{- $volumes = append $volumes (dict "name" "scratch" "emptyDir" dict) -}}
{{- $mounts = append $mounts (dict "name" "scratch" "mountPath" "/var/tmp") -}}
{{- end -}}
{{ dict "volumes" $volumes "mounts" $mounts | toJson }}
{{- end }}
