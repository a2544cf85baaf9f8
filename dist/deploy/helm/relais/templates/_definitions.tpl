{{/* The names of pods, services and revisions are longer than this one, and must fit into 63 characters. */}}
{{- define "relais.name" -}}
{{- $name := contains "relais" .Release.Name | ternary .Release.Name (print .Release.Name "-relais") }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) }}
{{- fail (printf "The release name '%s' does not fit into DNS names. Begin with a letter, and use up to 45 letters, digits and '-'" .Release.Name) }}
{{- end }}
{{- $name }}
{{- end }}

{{- define "relais.labels" -}}
app.kubernetes.io/name: relais
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{/* Takes a list: the context, and labels of the user for this object. */}}
{{- define "relais.allLabels" -}}
{{- include "relais.labels" (first .) }}
{{- range $key, $value := merge dict (last . | default dict) ((first .).Values.commonLabels | default dict) }}
{{- if regexMatch "^app.kubernetes.io/(name|instance|component)$" $key }}
{{- fail (printf "The label %s is set, but the chart selects by it. Use another label" $key) }}
{{- end }}
{{ quote $key }}: {{ quote $value }}
{{- end }}
{{- end }}

{{/* Takes a list: the context, and the end of the name. The labels come last, so that the caller can add some. */}}
{{- define "relais.metadata" -}}
name: {{ include "relais.name" (first .) }}{{ last . }}
namespace: {{ quote (first .).Release.Namespace }}
labels:
  {{- include "relais.allLabels" (list (first .) dict) | nindent 2 }}
{{- end }}

{{/* After `helm upgrade --reuse-values`, newer sections of the values are missing. The parentheses allow that. */}}
{{- define "relais.serviceAccount" -}}
{{ (.Values.serviceAccount).name | default (and (.Values.serviceAccount).create (include "relais.name" .)) | default "" }}
{{- end }}

{{- define "relais.passwordSecret" -}}
{{ .Values.admin.passwordSecret | default (print (include "relais.name" .) "-admin") }}
{{- end }}

{{- define "relais.listeners" -}}
{{- if or .Values.mqtt.allowPlain (not .Values.mqtt.tlsSecret) }}
- { name: mqtt, port: 1883, transport: tcp }
- { name: ws, port: 8083, transport: websocket }
{{- end }}
{{- if .Values.mqtt.tlsSecret }}
- { name: mqtts, port: 8883, transport: tls, secure: true }
- { name: wss, port: 8084, transport: secure-websocket, secure: true }
{{- end }}
{{- end }}

{{/* 640 MiB are for the JVM itself, the store and the history. */}}
{{- define "relais.jvmOptions" -}}
{{- $memory := toString .Values.memory }}
{{- $mebibytes := mul (regexFind "^[0-9]+" $memory | atoi) (hasSuffix "Gi" $memory | ternary 1024 1) }}
{{- if or (not (regexMatch "^[0-9]+[MG]i$" $memory)) (lt $mebibytes 1024) }}
{{- fail (printf "memory is '%s'. Use a whole number of Mi or Gi, at least 1Gi" $memory) }}
{{- end }}
{{- $third := div (sub $mebibytes 640) 3 -}}
-Xmx{{ mul $third 2 }}m -XX:MaxDirectMemorySize={{ $third }}m
{{- end }}

{{/* The data is one level down, because the top of a volume belongs to root. */}}
{{- define "relais.config" -}}
data: /var/lib/relais/data
listeners:
  {{- range include "relais.listeners" . | fromYamlArray }}
  - bind: 0.0.0.0:{{ .port }}
    transport: {{ .transport }}
    {{- if .secure }}
    tls: { certificate: /etc/relais-tls/mqtt/tls.crt, key: /etc/relais-tls/mqtt/tls.key }
    {{- end }}
  {{- end }}
mqtt:
  control-characters: refuse
log:
  refusals: true
admin:
  bind: 0.0.0.0:18083
  {{- if .Values.admin.tlsSecret }}
  tls: { certificate: /etc/relais-tls/admin/tls.crt, key: /etc/relais-tls/admin/tls.key }
  {{- end }}
cluster:
  bind: 0.0.0.0:7883
  discovery:
    dns: {{ include "relais.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.cluster.domain }}:7883
  tls:
    certificate: /etc/relais-tls/cluster/tls.crt
    key: /etc/relais-tls/cluster/tls.key
    ca: /etc/relais-tls/cluster/ca.crt
{{- end }}

{{- /* One line for each name below .value that Helm has read as a number or a boolean. .path is the key of .value. */}}
{{- define "relais.unquotedNames" -}}
{{- $path := .path }}
{{- if kindIs "map" .value }}
{{- range $key, $inner := .value }}{{ include "relais.unquotedNames" (dict "path" (print $path "." $key) "value" $inner) }}{{ end }}
{{- else if kindIs "slice" .value }}
{{- range $index, $inner := .value }}{{ include "relais.unquotedNames" (dict "path" (printf "%s[%d]" $path $index) "value" $inner) }}{{ end }}
{{- else if and (not (kindIs "string" .value)) (not (kindIs "invalid" .value)) (regexMatch `\.(username|client-id|certificate|group|groups|listener|name|filter|topic|database)(\[\d+])?$` $path) (not (regexMatch `\.rules\.[^.]+\.database$` $path)) }}
# WARNING: Helm has read {{ $path }} as {{ toJson .value }}, which may differ from what you wrote. Put that name in quotes.
{{- end }}
{{- end }}
