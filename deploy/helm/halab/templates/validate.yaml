{{- /* The schema could reject these values too, but its messages could not give the reason. */}}
{{- if include "halab.isBehindProxy" . }}
  {{- if ne .Values.service.type "ClusterIP" }}
    {{- fail "Behind an Ingress or an HTTPRoute, the hub uses plain HTTP, which this Service would expose outside the cluster. Set service.type to ClusterIP." }}
  {{- end }}
  {{- if and .Values.networkPolicy.enabled (not .Values.networkPolicy.webFrom) }}
    {{- fail "Behind an Ingress or an HTTPRoute, the hub uses plain HTTP, so only the proxy may reach it. Select the proxy in networkPolicy.webFrom." }}
  {{- end }}
{{- end }}
{{- if and .Values.httpRoute.enabled (not .Values.httpRoute.parentRefs) }}
  {{- fail "An HTTPRoute without a Gateway gets no requests. Name the Gateway in httpRoute.parentRefs." }}
{{- end }}
{{- with .Values.oidc }}
  {{- if and (or .users .groups .allowCodes) (not .issuer) }}
    {{- fail "oidc.users, oidc.groups and oidc.allowCodes have no effect without a provider. Set oidc.issuer." }}
  {{- end }}
{{- end }}
{{- range .Values.trustedProxies }}
  {{- if hasSuffix "/0" . }}
    {{- fail (printf "With %s in trustedProxies, every client could forge its address. List only the addresses of your proxies." .) }}
  {{- end }}
{{- end }}
