# No selector: the primary writes its own address into the Endpoints, together with its lock. A label would
# stay on a primary that has lost power.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  ports:
    - name: postgresql
      port: 5432
---
# Headless: gives each server a name of its own.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-pods
spec:
  clusterIP: None
  selector:
    app: {{ .Release.Name }}
  ports:
    - name: postgresql
      port: 5432
---
# Patroni has more state in Endpoints of these names. Kubernetes keeps them as long as their Services.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-config
spec:
  clusterIP: None
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-sync
spec:
  clusterIP: None
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-failover
spec:
  clusterIP: None
