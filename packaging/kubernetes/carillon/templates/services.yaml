{{- /*
Copyright 2026 The Carillon authors
SPDX-License-Identifier: Apache-2.0
*/ -}}
{{- $name := include "carillon.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "carillon.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "carillon.endpoints" . | nindent 4 }}
  ports: [{name: mysql, port: 3306, appProtocol: tcp, targetPort: clients}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-reads
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  selector: {{- include "carillon.nodes" . | nindent 4 }}
  ports: [{name: mysql, port: 3306, appProtocol: tcp, targetPort: reads}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "carillon.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "carillon.nodes" . | nindent 4 }}
  # A strict mesh carries only declared ports between pods. It must not guess their protocols, since a server speaks first.
  ports:
    - {name: replication, port: 4567, appProtocol: tcp}
    - {name: server, port: 3306, appProtocol: tcp}
    - {name: snapshots, port: 4444, appProtocol: tcp}
    - {name: endpoints, port: 4569, appProtocol: tcp}
    - {name: sidecar-http, port: 9200, appProtocol: tcp}
