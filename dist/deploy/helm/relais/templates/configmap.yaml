{{- range list "data" "store" "node.id" "admin.bind" "admin.password" "admin.tls" "cluster.bind" "cluster.members" "cluster.discovery" "cluster.tls" }}
{{- $value := $.Values.config }}
{{- range splitList "." . }}
{{- $value = get ($value | default dict) . }}
{{- end }}
{{- if $value }}
{{- fail (printf "config.%s is set, but the chart controls this key. Remove it, and see values.yaml for what you can change" .) }}
{{- end }}
{{- end }}
{{- $config := mergeOverwrite (include "relais.config" . | fromYaml) .Values.config }}
{{- $_ := set $config.cluster.discovery "nodes" .Values.replicas -}}
apiVersion: v1
kind: ConfigMap
{{- include "relais.unquotedNames" (dict "path" "config" "value" .Values.config) }}
metadata:
  {{- include "relais.metadata" (list . "") | nindent 2 }}
data:
  relais.yaml: |
    {{- toYaml $config | nindent 4 }}
