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
---
# Egress stays open, because the chart knows neither the API server's address nor the OIDC provider's.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-hub
spec:
  podSelector:
    matchLabels: {{- include "halab.labels" (list . "hub") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from: {{ toJson .Values.networkPolicy.webFrom }}
      ports: [{ port: web }]
    {{- with .Values.networkPolicy.metricsFrom }}
    - from: {{ toJson . }}
      ports: [{ port: metrics }]
    {{- end }}
{{- end }}
