{{- /*
Both secrets outlive the release, as the volumes do. They are immutable, because a tool that renders without `lookup` would
replace them at each run.
*/}}
{{- $name := include "relais.name" . }}
{{- if not .Values.admin.passwordSecret }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "relais.metadata" (list . "-admin") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
data:
  {{- with lookup "v1" "Secret" .Release.Namespace (print $name "-admin") }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  password: {{ randAlphaNum 24 | b64enc }}
  {{- end }}
{{- end }}
{{- if not .Values.cluster.tlsSecret }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "relais.metadata" (list . "-cluster") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
data:
  {{- with lookup "v1" "Secret" .Release.Namespace (print $name "-cluster") }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $authority := genCA (print $name " authority") 3650 }}
  {{- $node := genSignedCert $name nil nil 3650 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $node.Cert }}
  tls.key: {{ b64enc $node.Key }}
  {{- end }}
{{- end }}
