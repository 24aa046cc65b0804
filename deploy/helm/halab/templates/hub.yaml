{{- $class := .Values.classroom }}
{{- $isBehindProxy := include "halab.isBehindProxy" . }}
{{- $hasCertificate := and .Values.tlsSecretName (not $isBehindProxy) }}
{{- $scheme := ternary "HTTPS" "HTTP" (empty $isBehindProxy) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .Release.Name }}-hub
  labels: {{- include "halab.labels" (list . "hub") | nindent 4 }}
spec: {{- include "halab.claim" .Values.hub | nindent 2 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-hub
  labels: {{- include "halab.labels" (list . "hub") | nindent 4 }}
spec:
  replicas: 1
  # Only one hub may use the state file. The seats keep running while there is none.
  strategy: { type: Recreate }
  selector:
    matchLabels: {{- include "halab.labels" (list . "hub") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "halab.labels" (list . "hub") | nindent 8 }}
      annotations:
        # The hub reads the spawner's configuration only when it starts.
        checksum/spawner: {{ include "halab.spawner" . | sha256sum }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "9090"
    spec:
      serviceAccountName: {{ .Release.Name }}-hub
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.hub.nodeSelector }}
      tolerations: {{ toJson .Values.hub.tolerations }}
      securityContext: {{- include "halab.podSecurity" . | nindent 8 }}
      containers:
        - name: hub
          {{- include "halab.container" . | nindent 10 }}
          args:
            - classroom
            - start
            - --kubernetes=/etc/halab/spawner/spawner.json
            - --listen=0.0.0.0
            - --port=8614
            - --metrics-port=9090
            - {{ printf "--url=%s" .Values.url | quote }}
            - --seats={{ int $class.seats }}
            - --course={{ $class.course }}
            - --warm={{ int $class.warmSeats }}
            - --parallel={{ int $class.parallelJobs }}
            - --idle-minutes={{ int $class.idleMinutes }}
            {{- with $class.firstLesson }}
            - --at={{ . }}
            {{- end }}
            {{- if $isBehindProxy }}
            - --no-tls
            {{- end }}
            {{- range .Values.trustedProxies }}
            - {{ printf "--trusted-proxy=%s" . | quote }}
            {{- end }}
            {{- if $hasCertificate }}
            - --cert=/etc/halab/tls/tls.crt
            - --key=/etc/halab/tls/tls.key
            {{- end }}
            {{- with .Values.oidc.issuer }}
            - {{ printf "--oidc-issuer=%s" . | quote }}
            - {{ printf "--oidc-client-id=%s" (required "oidc.issuer needs oidc.clientId" $.Values.oidc.clientId) | quote }}
            {{- end }}
            {{- range .Values.oidc.users }}
            - {{ printf "--oidc-users=%s" . | quote }}
            {{- end }}
            {{- range .Values.oidc.groups }}
            - {{ printf "--oidc-groups=%s" . | quote }}
            {{- end }}
            {{- if .Values.oidc.allowCodes }}
            - --oidc-allow-codes
            {{- end }}
          {{- with .Values.oidc.secretName }}
          env:
            - name: HALAB_OIDC_CLIENT_SECRET
              valueFrom: { secretKeyRef: { name: {{ . | quote }}, key: client-secret } }
          {{- end }}
          ports:
            - { name: web, containerPort: 8614 }
            - { name: metrics, containerPort: 9090 }
          resources: {{ toJson .Values.hub.resources }}
          startupProbe:
            httpGet: { path: /readyz, port: web, scheme: {{ $scheme }} }
            periodSeconds: 2
            failureThreshold: 90
          # A hub that cannot save its state still serves the desks, so it must stay in the Service.
          readinessProbe: &healthy
            httpGet: { path: /healthz, port: web, scheme: {{ $scheme }} }
            timeoutSeconds: 5
            failureThreshold: 6
          livenessProbe: *healthy
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: spawner, mountPath: /etc/halab/spawner, readOnly: true }
            {{- if $hasCertificate }}
            - { name: tls, mountPath: /etc/halab/tls, readOnly: true }
            {{- end }}
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: {{ .Release.Name }}-hub } }
        - { name: tmp, emptyDir: { sizeLimit: 64Mi } }
        - { name: spawner, configMap: { name: {{ .Release.Name }}-spawner } }
        {{- if $hasCertificate }}
        - { name: tls, secret: { secretName: {{ .Values.tlsSecretName | quote }} } }
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-hub
  labels: {{- include "halab.labels" (list . "hub") | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy }}
  {{- end }}
  selector: {{- include "halab.labels" (list . "hub") | nindent 4 }}
  ports:
    - name: web
      port: {{ ternary 443 80 (empty $isBehindProxy) }}
      targetPort: web
      {{- with .Values.service.nodePort }}
      nodePort: {{ int . }}
      {{- end }}
