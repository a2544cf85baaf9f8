{{- $service := .Values.mqtt.service }}
{{- if not (or (eq $service.type "ClusterIP") .Values.mqtt.tlsSecret .Values.mqtt.allowPlain) }}
{{- fail (printf "mqtt.service.type is %s, so passwords would cross the network unencrypted. Set mqtt.tlsSecret, or mqtt.allowPlain=true" $service.type) }}
{{- end }}
{{- if and $service.loadBalancerSourceRanges (ne $service.type "LoadBalancer") }}
{{- fail (printf "mqtt.service.loadBalancerSourceRanges keeps nobody out of a %s. Set mqtt.service.type=LoadBalancer" $service.type) }}
{{- end }}
{{- $nodePorts := $service.nodePorts | default dict }}
{{- if and $nodePorts (eq $service.type "ClusterIP") }}
{{- fail "mqtt.service.nodePorts is set, but a ClusterIP has none. Set mqtt.service.type to NodePort or LoadBalancer" }}
{{- end }}
{{- $open := list }}
{{- range include "relais.listeners" . | fromYamlArray }}
{{- $open = append $open .name }}
{{- end }}
{{- range keys $nodePorts }}
{{- if not (has . $open) }}
{{- fail (printf "mqtt.service.nodePorts has '%s', but the open ports are %s" . (join ", " $open)) }}
{{- end }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "relais.metadata" (list . "") | nindent 2 }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  {{- if ne $service.type "ClusterIP" }}
  externalTrafficPolicy: {{ $service.externalTrafficPolicy }}
  {{- end }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "relais.labels" . | nindent 4 }}
  ports:
    {{- range include "relais.listeners" . | fromYamlArray }}
    - { name: {{ .name }}, port: {{ .port }}, targetPort: {{ .name }}{{ with get $nodePorts .name }}, nodePort: {{ . }}{{ end }} }
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "relais.metadata" (list . "-admin") | nindent 2 }}
    app.kubernetes.io/component: admin
spec:
  selector:
    {{- include "relais.labels" . | nindent 4 }}
  ports:
    - { name: admin, port: 18083, targetPort: admin }
---
apiVersion: v1
kind: Service
metadata:
  {{- include "relais.metadata" (list . "-nodes") | nindent 2 }}
spec:
  clusterIP: None
  # The nodes must find each other before they can be ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "relais.labels" . | nindent 4 }}
  ports:
    - { name: peers, port: 7883, targetPort: peers }
