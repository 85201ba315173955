{{- if not (has .Values.antiAffinity (list "spread" "required" "preferred")) }}
{{- fail (printf "antiAffinity must be spread, required or preferred, not %v" .Values.antiAffinity) }}
{{- end }}
{{- $ports := include "holdfast.ports" . | fromJson -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # A cluster forms only when all its initial nodes are up.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "holdfast.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "holdfast.labels" . | nindent 8 }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "{{ $ports.http }}"
    spec:
      # The node needs none of the variables that Kubernetes adds for services.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext: {{ include "holdfast.podSecurity" . }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "holdfast.labels" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "holdfast.labels" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: {{ .Values.topologyKey }}
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "holdfast.labels" . | nindent 14 }}
        {{- if eq .Values.antiAffinity "spread" }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{- include "holdfast.labels" . | nindent 14 }}
        {{- end }}
      containers:
        - name: node
          image: {{ include "holdfast.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # The number of a node belongs to its data: pod 0 is node 1.
          command: ["/bin/sh", "-c"]
          args:
            - |
              export HOLDFAST_NODE_ID=$(( ${POD_NAME##*-} + 1 ))
              export HOLDFAST_NODE_HOST=$POD_NAME.{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
              [ -n "$HOLDFAST_NODE_RACK" ] || echo "the node has no rack: its pod has no label {{ .Values.topologyKey }}. See topologyKey in the chart's values"
              exec /opt/holdfast/holdfast server
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- $environment := include "holdfast.environment" . | fromJson }}
            {{- if not (hasKey $environment "HOLDFAST_NODE_RACK") }}
            # Empty if the pod lacks the label.
            - name: HOLDFAST_NODE_RACK
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['{{ .Values.topologyKey }}']" } }
            {{- end }}
            {{- range $name, $value := $environment }}
            - name: {{ $name }}
              value: {{ include "holdfast.quoted" $value }}
            {{- end }}
          ports:
            - { name: api, containerPort: {{ $ports.api }} }
            - { name: raft, containerPort: {{ $ports.raft }} }
            - { name: http, containerPort: {{ $ports.http }} }
            - { name: node, containerPort: {{ $ports.node }} }
          startupProbe:
            httpGet: { path: /health/live, port: http, scheme: {{ if .Values.certificates.secret }}HTTPS{{ else }}HTTP{{ end }} }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /health/live, port: http, scheme: {{ if .Values.certificates.secret }}HTTPS{{ else }}HTTP{{ end }} }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A node is ready when its replicas have caught up. Rolling updates and the disruption budget wait for that.
          readinessProbe:
            httpGet: { path: /health/ready, port: http, scheme: {{ if .Values.certificates.secret }}HTTPS{{ else }}HTTP{{ end }} }
            periodSeconds: 3
            timeoutSeconds: 3
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{ include "holdfast.containerSecurity" . }}
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- if .Values.certificates.secret }}
            - { name: certificates, mountPath: /certificates, readOnly: true }
            {{- end }}
      {{- if .Values.certificates.secret }}
      volumes:
        - name: certificates
          secret: { secretName: {{ include "holdfast.quoted" .Values.certificates.secret }}, defaultMode: 0440 }
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- if .Values.storage.className }}
        storageClassName: {{ include "holdfast.quoted" .Values.storage.className }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "holdfast.quoted" .Values.storage.size }}
