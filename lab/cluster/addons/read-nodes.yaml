# Before Kubernetes 1.35, `zonefall init` gives the pods of runs this right, so that they can learn their zone.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: lab-read-nodes }
rules: [{ apiGroups: [''], resources: [nodes], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: lab-read-nodes }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: lab-read-nodes }
subjects: [{ kind: ServiceAccount, name: default, namespace: default }]
