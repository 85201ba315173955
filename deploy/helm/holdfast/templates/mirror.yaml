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
      securityContext: {{ include "holdfast.podSecurity" . }}
      containers:
        - name: mirror
          image: {{ include "holdfast.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: ["/opt/holdfast/holdfast", "mirror", "run"]
          args:
            {{- range $mirror.arguments }}
            - {{ include "holdfast.quoted" . }}
            {{- end }}
          env:
            - name: HOLDFAST_ADDRESS
              value: "{{ .Release.Name }}.{{ .Release.Namespace }}.svc:{{ (include "holdfast.ports" . | fromJson).api }}"
          securityContext: {{ include "holdfast.containerSecurity" . }}
          resources: {{ toJson $mirror.resources }}
          {{- with $mirror.environmentSecret }}
          envFrom: [{ secretRef: { name: {{ include "holdfast.quoted" . }} } }]
          {{- end }}
      {{- with $mirror.filesSecret }}
          volumeMounts: [{ name: files, mountPath: /mirror, readOnly: true }]
      volumes: [{ name: files, secret: { secretName: {{ include "holdfast.quoted" . }} } }]
      {{- end }}
{{- end }}
