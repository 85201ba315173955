apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # A cluster starts when all its initial nodes are up.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "holdfast.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "holdfast.labels" . | nindent 8 }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7402"
    spec:
      # The node needs none of the variables that Kubernetes adds for services.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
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
      containers:
        - name: node
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # The number of a node belongs to its data: pod 0 is node 1.
          command: ["/bin/sh", "-c"]
          args:
            - |
              export HOLDFAST_NODE_ID=$(( ${POD_NAME##*-} + 1 ))
              export HOLDFAST_NODE_HOST=$POD_NAME.{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc
              exec /opt/holdfast/holdfast server
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: HOLDFAST_CLUSTER_INITIAL_NODES
              value: {{ include "holdfast.initialNodes" . | quote }}
            - name: HOLDFAST_JAVA_OPTS
              value: {{ .Values.javaOptions | quote }}
            {{- if .Values.certificates.secret }}
            - name: HOLDFAST_SECURITY_CERTIFICATES
              value: /certificates
            {{- else }}
            - name: HOLDFAST_SECURITY
              value: insecure
            # The short names of the services. The node knows the names that end with .svc or .local.
            - name: HOLDFAST_LISTEN_HTTP_HOSTS
              value: "{{ .Release.Name }}.{{ .Release.Namespace }},{{ .Release.Name }}-nodes.{{ .Release.Namespace }}"
            {{- end }}
            {{- range $name, $value := .Values.settings }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
          ports:
            - { name: api, containerPort: 7400 }
            - { name: raft, containerPort: 7401 }
            - { name: http, containerPort: 7402 }
            - { name: node, containerPort: 7403 }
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
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- if .Values.certificates.secret }}
            - { name: certificates, mountPath: /certificates, readOnly: true }
            {{- end }}
      {{- if .Values.certificates.secret }}
      volumes:
        - name: certificates
          secret: { secretName: {{ .Values.certificates.secret }}, defaultMode: 0440 }
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- if .Values.storage.className }}
        storageClassName: {{ .Values.storage.className }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
