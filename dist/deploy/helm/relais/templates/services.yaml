{{- $service := .Values.mqtt.service }}
{{- if not (or (eq $service.type "ClusterIP") .Values.mqtt.tlsSecret .Values.mqtt.allowPlain) }}
{{- fail (printf "mqtt.service.type is %s, so passwords would cross the network unencrypted. Set mqtt.tlsSecret, or mqtt.allowPlain=true" $service.type) }}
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
  selector:
    {{- include "relais.labels" . | nindent 4 }}
  ports:
    {{- range include "relais.listeners" . | fromYamlArray }}
    - { name: {{ .name }}, port: {{ .port }}, targetPort: {{ .name }} }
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
    - { name: log, port: 7983, targetPort: log }
