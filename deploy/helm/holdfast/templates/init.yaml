{{- /* No hook: "helm install --wait" runs hooks only when the pods are ready, and they are not ready without a cluster. */}}
{{- if and .Release.IsInstall .Values.init }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-init
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  template:
    metadata:
      # Not the labels of the nodes, or their Services would choose this pod.
      labels: { app.kubernetes.io/name: holdfast-init, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
    spec:
      restartPolicy: OnFailure
      enableServiceLinks: false
      securityContext: {{ include "holdfast.podSecurity" . }}
      containers:
        - name: init
          image: {{ include "holdfast.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: ["/opt/holdfast/holdfast", "cluster", "init"]
          env:
            {{- $environment := include "holdfast.environment" . | fromJson }}
            {{- range $name, $value := pick $environment "HOLDFAST_CLUSTER_INITIAL_NODES" "HOLDFAST_SECURITY" "HOLDFAST_SECURITY_CERTIFICATES" }}
            - name: {{ $name }}
              value: {{ include "holdfast.quoted" $value }}
            {{- end }}
          securityContext: {{ include "holdfast.containerSecurity" . }}
          resources: { requests: { cpu: 100m, memory: 128Mi }, limits: { memory: 512Mi } }
      {{- with .Values.certificates.secret }}
          volumeMounts: [{ name: certificates, mountPath: /certificates, readOnly: true }]
      volumes: [{ name: certificates, secret: { secretName: {{ include "holdfast.quoted" . }}, defaultMode: 0440 } }]
      {{- end }}
{{- end }}
