{{- define "holdfast.labels" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- /* A value as it was written. Helm reads each number of a values file as a float, and would print 4194304 as 4.194304e+06. */}}
{{- define "holdfast.text" -}}
{{- if kindIs "float64" . -}}
  {{- if ge . 9007199254740992.0 -}}
    {{- fail (printf "put the number near %s in quotes: Helm rounds such large numbers" (toJson .)) -}}
  {{- end -}}
  {{- toJson . -}}
{{- else if kindIs "slice" . -}}
  {{- range $i, $item := . }}{{ if $i }},{{ end }}{{ include "holdfast.text" $item }}{{ end -}}
{{- else if kindIs "map" . -}}
  {{- fail (printf "write a single value or a list in place of %s" (toJson .)) -}}
{{- else if not (kindIs "invalid" .) -}}
  {{- . -}}
{{- end -}}
{{- end }}

{{- define "holdfast.quoted" -}}
{{- include "holdfast.text" . | quote -}}
{{- end }}

{{- define "holdfast.image" -}}
{{- printf "%s:%s" .Values.image.repository (include "holdfast.text" .Values.image.tag) | quote -}}
{{- end }}

{{- /* These two meet the Pod Security level "restricted". */}}
{{- define "holdfast.podSecurity" -}}
{ runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
{{- end }}

{{- define "holdfast.containerSecurity" -}}
{ allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
{{- end }}
