apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "relais.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "relais.labels" . | nindent 6 }}
