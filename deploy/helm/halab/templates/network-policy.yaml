{{- if .Values.networkPolicy.enabled }}
# Only the hub may connect to a seat, and a seat may connect to nothing.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-seats
spec:
  podSelector:
    matchLabels: {{- include "halab.labels" (list . "seat") | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "halab.labels" (list . "hub") | nindent 14 }}
      ports: [{ port: seat }]
{{- end }}
