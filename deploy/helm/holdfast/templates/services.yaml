{{- $ports := include "holdfast.ports" . | fromJson -}}
# For the nodes: a name for each pod, also before it is ready, because nodes need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "holdfast.labels" . | nindent 4 }}
  ports:
    - { name: api, port: {{ $ports.api }} }
    - { name: raft, port: {{ $ports.raft }} }
    - { name: http, port: {{ $ports.http }} }
    - { name: node, port: {{ $ports.node }} }
---
# For clients: any node accepts any request. Holdfast's clients then connect to the leaders.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  selector: {{- include "holdfast.labels" . | nindent 4 }}
  ports:
    - { name: api, port: {{ $ports.api }}, targetPort: api }
    - { name: http, port: {{ $ports.http }}, targetPort: http }
    {{- range $name, $port := .Values.settings }}
    {{- $protocol := $name | trimPrefix "HOLDFAST_LISTEN_" | trimSuffix "_PORT" | lower | replace "_" "-" }}
    {{- if and (regexMatch "^HOLDFAST_LISTEN_.+_PORT$" $name) (int $port) (not (hasKey $ports $protocol)) }}
    - { name: {{ $protocol }}, port: {{ int $port }} }
    {{- end }}
    {{- end }}
