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
    - { name: api, port: 7400 }
    - { name: raft, port: 7401 }
    - { name: http, port: 7402 }
    - { name: node, port: 7403 }
---
# For clients: any node accepts any request. Holdfast's clients then connect to the leaders.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  selector: {{- include "holdfast.labels" . | nindent 4 }}
  ports:
    - { name: api, port: 7400, targetPort: api }
    - { name: http, port: 7402, targetPort: http }
    {{- range $name, $port := .Values.settings }}
    {{- $protocol := $name | trimPrefix "HOLDFAST_LISTEN_" | trimSuffix "_PORT" | lower | replace "_" "-" }}
    {{- if and (regexMatch "^HOLDFAST_LISTEN_.+_PORT$" $name) (int $port) (not (has $protocol (list "api" "raft" "http" "node"))) }}
    - { name: {{ $protocol }}, port: {{ int $port }} }
    {{- end }}
    {{- end }}
