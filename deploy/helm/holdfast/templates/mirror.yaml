{{- $mirror := .Values.mirror | default dict }}
{{- if $mirror.arguments }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-mirror
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  replicas: 1
  # Not the labels of the nodes, or their Services would choose this pod.
  selector:
    matchLabels: { app.kubernetes.io/name: holdfast-mirror, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  template:
    metadata:
      labels: { app.kubernetes.io/name: holdfast-mirror, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
    spec:
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001 }
      containers:
        - name: mirror
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: ["/opt/holdfast/holdfast", "mirror", "run"]
          args: {{ toStrings $mirror.arguments | toJson }}
          env:
            - name: HOLDFAST_ADDRESS
              value: "{{ .Release.Name }}.{{ .Release.Namespace }}.svc:7400"
          resources: {{ toJson $mirror.resources }}
          {{- with $mirror.environmentSecret }}
          envFrom: [{ secretRef: { name: {{ quote . }} } }]
          {{- end }}
      {{- with $mirror.filesSecret }}
          volumeMounts: [{ name: files, mountPath: /mirror, readOnly: true }]
      volumes: [{ name: files, secret: { secretName: {{ quote . }} } }]
      {{- end }}
{{- end }}
