{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $name := include "carillon.name" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-endpoints
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.endpoints.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{- include "carillon.endpoints" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "carillon.endpoints" . | fromYaml) .Values.podLabels | toJson }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "carillon.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 40
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "carillon.endpoints" . | nindent 14 }}
      containers:
        - name: endpoint
          {{- include "carillon.container" . | nindent 10 }}
          args: {{ prepend .Values.endpoints.options "endpoint" | toJson }}
          resources: {{ toJson .Values.endpoints.resources }}
          ports:
            - {name: clients, containerPort: 3307}
            - {name: endpoint-http, containerPort: 9308}
          env: {{- include "carillon.env" . | nindent 12 }}
          # The service sends new clients here for a moment after the pod was deleted.
          lifecycle:
            preStop: {exec: {command: [sleep, '5']}}
          volumeMounts: {{- include "carillon.mounts" . | nindent 12 }}
      volumes:
        {{- include "carillon.volumes" . | nindent 8 }}
        - name: secrets
          secret:
            secretName: {{ include "carillon.passwords" . | quote }}
            defaultMode: 288
            items: [{key: http-token, path: http-token}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-endpoints
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "carillon.endpoints" . | nindent 6 }}
