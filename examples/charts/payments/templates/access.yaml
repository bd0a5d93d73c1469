apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
stringData:
  superuser: {{ .Values.passwords.superuser | quote }}
  replication: {{ .Values.passwords.replication | quote }}
  api: {{ .Values.passwords.api | quote }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
---
# Patroni keeps its state in Endpoints, and labels its pods with their roles.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}
rules:
  - apiGroups: ['']
    resources: [endpoints]
    verbs: [get, list, watch, create, patch]
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .Release.Name }}
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}
