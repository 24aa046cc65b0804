# This ConfigMap owns the seats that the hub creates, so that "helm uninstall" deletes them too.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-spawner
  labels: {{- include "halab.labels" (list . "hub") | nindent 4 }}
data:
  spawner.json: {{ include "halab.spawner" . | fromYaml | toJson | quote }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-hub
---
# RBAC cannot limit these rights by label or by name prefix, so the release needs a namespace of its
# own. The hub checks that the namespace enforces Pod Security "restricted".
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-hub
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get, create, update, delete] }
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, create, delete] }
  - { apiGroups: [""], resources: [secrets], verbs: [create, delete] }
  - { apiGroups: [""], resources: [pods], verbs: [get, delete] }
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [{{ .Release.Namespace | quote }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ .Release.Name }}-spawner]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-hub
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-hub }
subjects:
  - { kind: ServiceAccount, name: {{ .Release.Name }}-hub, namespace: {{ .Release.Namespace | quote }} }
