apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: zonefall-migrate
rules:
  - apiGroups:
      - storage.k8s.io
    resources:
      - csidrivers
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - persistentvolumes
      - persistentvolumeclaims
    verbs:
      - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: zonefall-migrate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: zonefall-migrate
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: zonefall-migrate
