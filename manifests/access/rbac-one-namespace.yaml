apiVersion: v1
kind: Namespace
metadata:
  name: zonefall
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: zonefall
  namespace: zonefall
rules:
  - apiGroups:
      - ""
    resources:
      - configmaps
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - get
      - list
      - create
      - patch
      - delete
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - get
      - create
      - update
      - delete
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zonefall
  namespace: zonefall
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: zonefall
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: zonefall
---
apiVersion: v1
kind: Namespace
metadata:
  name: zonefall-runs
  labels:
    zonefall.io/for-runs: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: zonefall
rules:
  - apiGroups:
      - ""
    resources:
      - nodes
    verbs:
      - get
      - list
      - watch
      - patch
  - apiGroups:
      - ""
    resources:
      - namespaces
    verbs:
      - get
      - list
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - list
      - create
  - apiGroups:
      - ""
    resources:
      - persistentvolumes
    verbs:
      - create
      - get
      - list
      - watch
      - delete
  - apiGroups:
      - apps
    resources:
      - deployments
      - statefulsets
    verbs:
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - list
      - watch
  - apiGroups:
      - storage.k8s.io
    resources:
      - storageclasses
    verbs:
      - get
      - list
      - create
      - delete
  - apiGroups:
      - storage.k8s.io
    resources:
      - csidrivers
      - csinodes
    verbs:
      - list
  - apiGroups:
      - storage.k8s.io
    resources:
      - volumeattachments
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - list
      - watch
  - apiGroups:
      - admissionregistration.k8s.io
    resources:
      - mutatingwebhookconfigurations
      - validatingwebhookconfigurations
    verbs:
      - list
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - list
  - apiGroups:
      - ""
    resources:
      - services
    resourceNames:
      - kubernetes
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - cluster-autoscaler-status
    verbs:
      - get
  - apiGroups:
      - karpenter.sh
    resources:
      - nodepools
    verbs:
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: zonefall
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: zonefall
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: zonefall
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: zonefall
  namespace: zonefall-runs
rules:
  - apiGroups:
      - ""
    resources:
      - serviceaccounts
    verbs:
      - get
      - create
      - delete
      - list
  - apiGroups:
      - ""
    resources:
      - endpoints
    verbs:
      - get
      - create
      - delete
      - list
      - watch
      - patch
      - update
  - apiGroups:
      - apps
    resources:
      - deployments
    verbs:
      - get
      - create
      - delete
      - list
  - apiGroups:
      - batch
    resources:
      - jobs
    verbs:
      - get
      - create
      - delete
      - list
  - apiGroups:
      - rbac.authorization.k8s.io
    resources:
      - roles
      - rolebindings
    verbs:
      - get
      - create
      - delete
      - list
  - apiGroups:
      - ""
    resources:
      - configmaps
      - pods
    verbs:
      - list
      - watch
      - patch
      - update
      - get
      - create
      - delete
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - list
  - apiGroups:
      - ""
    resources:
      - pods/exec
      - pods/portforward
      - pods/proxy
    verbs:
      - get
      - create
  - apiGroups:
      - ""
    resources:
      - pods/eviction
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - pods/log
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - services
      - secrets
    verbs:
      - get
      - list
      - create
      - delete
  - apiGroups:
      - ""
    resources:
      - persistentvolumeclaims
    verbs:
      - get
      - list
      - watch
      - delete
  - apiGroups:
      - ""
    resources:
      - events
    verbs:
      - list
      - watch
  - apiGroups:
      - apps
    resources:
      - statefulsets
    verbs:
      - get
      - list
      - create
      - delete
  - apiGroups:
      - apps
    resources:
      - statefulsets/scale
    verbs:
      - patch
  - apiGroups:
      - networking.k8s.io
    resources:
      - networkpolicies
    verbs:
      - get
      - list
      - create
      - delete
  - apiGroups:
      - policy
    resources:
      - poddisruptionbudgets
    verbs:
      - get
      - list
      - create
      - delete
  - apiGroups:
      - postgresql.cnpg.io
    resources:
      - clusters
      - poolers
      - databases
    verbs:
      - get
      - create
      - delete
      - list
  - apiGroups:
      - postgresql.cnpg.io
    resources:
      - clusters/status
    verbs:
      - patch
  - apiGroups:
      - ""
    resources:
      - resourcequotas
    verbs:
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zonefall
  namespace: zonefall-runs
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: zonefall
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: zonefall
