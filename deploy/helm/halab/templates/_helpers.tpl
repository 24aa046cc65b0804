{{/* The labels of one component. The arguments are the root context and the component's name. */}}
{{- define "halab.labels" -}}
app.kubernetes.io/name: halab
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Not empty if an Ingress or a Gateway provides TLS. */}}
{{- define "halab.isBehindProxy" -}}
{{- if or .Values.ingress.enabled .Values.httpRoute.enabled }}true{{ end -}}
{{- end }}

{{- define "halab.hostname" -}}
{{ (urlParse .Values.url).hostname }}
{{- end }}

{{/* The fields that the pods of the hub and the seats share. Both meet Pod Security "restricted". */}}
{{- define "halab.podSecurity" -}}
runAsNonRoot: true
runAsUser: 1000
runAsGroup: 1000
fsGroup: 1000
{{- /* Otherwise each mount would make the SSH keys readable for the group, and ssh would refuse them. */}}
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "halab.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{- define "halab.claim" -}}
accessModes: [ReadWriteOnce]
resources: { requests: { storage: {{ .storage | default "1Gi" }} } }
{{- with .storageClassName }}
storageClassName: {{ . | quote }}
{{- end }}
{{- end }}

{{/* The configuration of the hub's Kubernetes spawner. */}}
{{- define "halab.spawner" -}}
{{- $seat := .Values.seat }}
{{- $resources := deepCopy $seat.resources }}
{{- with $seat.kvm.resourceName }}
{{- $resources = merge $resources (dict "limits" (dict . 1)) }}
{{- end }}
namespace: {{ .Release.Namespace | quote }}
owner: {{ .Release.Name }}-spawner
namePrefix: {{ .Release.Name }}-seat-
hasKvm: {{ not (empty $seat.kvm.resourceName) }}
volumeClaim: {{- include "halab.claim" $seat | nindent 2 }}
podTemplate:
  metadata:
    labels: {{- include "halab.labels" (list . "seat") | nindent 6 }}
  spec:
    automountServiceAccountToken: false
    enableServiceLinks: false
    imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
    nodeSelector: {{ toJson $seat.nodeSelector }}
    tolerations: {{ toJson $seat.tolerations }}
    securityContext:
      {{- include "halab.podSecurity" . | nindent 6 }}
      {{- with $seat.kvm.groupId }}
      supplementalGroups: [{{ int . }}]
      {{- end }}
    containers:
      - name: seat
        {{- include "halab.container" . | nindent 8 }}
        resources: {{ toJson $resources }}
        readinessProbe: { tcpSocket: { port: seat }, periodSeconds: 5 }
        livenessProbe: { tcpSocket: { port: seat }, initialDelaySeconds: 60, failureThreshold: 12 }
        volumeMounts:
          - { name: data, mountPath: /data }
          - { name: tmp, mountPath: /tmp }
    volumes:
      - { name: tmp, emptyDir: { sizeLimit: 512Mi } }
{{- end }}
