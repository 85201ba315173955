{{- /* The ports that every node has, by name, as JSON. */}}
{{- define "holdfast.ports" -}}
{{- $ports := dict "api" "7400" "raft" "7401" "http" "7402" "node" "7403" -}}
{{- range $name := keys $ports -}}
  {{- $variable := printf "HOLDFAST_LISTEN_%s_PORT" (upper $name) -}}
  {{- with include "holdfast.text" (get ($.Values.settings | default dict) $variable) -}}
    {{- if le (int .) 0 }}{{ fail (printf "settings.%s must be a port, not %s: the pods need it" $variable .) }}{{ end -}}
    {{- $_ := set $ports $name . -}}
  {{- end -}}
{{- end -}}
{{- toJson $ports -}}
{{- end }}

{{- /* A cluster would wait for ever for an initial node that has no pod. */}}
{{- define "holdfast.initialNodes" -}}
{{- $port := (include "holdfast.ports" . | fromJson).node -}}
{{- $nodes := list -}}
{{- range $i := until (int (min .Values.initialNodes (.Values.replicas | default .Values.initialNodes))) -}}
  {{- $nodes = append $nodes (printf "%d@%s-%d.%s-nodes.%s.svc:%s" (add1 $i) $.Release.Name $i $.Release.Name $.Release.Namespace $port) -}}
{{- end -}}
{{- join "," $nodes -}}
{{- end }}

{{- /* The variables of the chart and of "settings", as JSON. The API server refuses a container that has a variable twice. */}}
{{- define "holdfast.environment" -}}
{{- $all := dict "HOLDFAST_CLUSTER_INITIAL_NODES" (include "holdfast.initialNodes" .) "HOLDFAST_JAVA_OPTS" .Values.javaOptions -}}
{{- if .Values.certificates.secret -}}
  {{- $_ := set $all "HOLDFAST_SECURITY_CERTIFICATES" "/certificates" -}}
{{- else -}}
  {{- /* Compared as text, because a template takes the string "false" for true. */ -}}
  {{- if and (ne (toString .Values.insecure) "true") (ne (toString (get (.Values.settings | default dict) "HOLDFAST_SECURITY")) "insecure") -}}
    {{- fail "set certificates.secret to a Secret with the certificates of the nodes (see values.yaml). Or set insecure=true: every pod can then read and delete all data" -}}
  {{- end -}}
  {{- $_ := set $all "HOLDFAST_SECURITY" "insecure" -}}
  {{- /* The short names of the services. The node knows the names that end with .svc or .local. */ -}}
  {{- $_ := set $all "HOLDFAST_LISTEN_HTTP_HOSTS" (printf "%[1]s.%[2]s,%[1]s-nodes.%[2]s" .Release.Name .Release.Namespace) -}}
{{- end -}}
{{- $separators := dict "HOLDFAST_LISTEN_HTTP_HOSTS" "," "HOLDFAST_JAVA_OPTS" " " -}}
{{- range $name, $value := .Values.settings -}}
  {{- $text := include "holdfast.text" $value -}}
  {{- if not (regexMatch "^[A-Za-z_][A-Za-z0-9_]*$" $name) -}}
    {{- fail (printf "settings: write %s as a variable, such as HOLDFAST_NODE_RACK for node.rack" $name) -}}
  {{- else if has $name (list "POD_NAME" "HOLDFAST_NODE_ID" "HOLDFAST_NODE_HOST") -}}
    {{- fail (printf "remove settings.%s: it follows from the name of each pod" $name) -}}
  {{- else if and (eq $name "HOLDFAST_NODE_DATA_DIR") (isAbs $text) (not (regexMatch "^/data(/|$)" (clean $text))) -}}
    {{- fail (printf "settings.%s must be in /data: %s is not on the pod's volume" $name $text) -}}
  {{- else if hasKey $separators $name -}}
    {{- $_ := set $all $name (list (get $all $name) $text | compact | join (get $separators $name)) -}}
  {{- else if not (kindIs "invalid" $value) -}}
    {{- $_ := set $all $name $text -}}
  {{- end -}}
{{- end -}}
{{- toJson $all -}}
{{- end }}
