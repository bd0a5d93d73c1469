# For reads and writes: any member that is in the cluster.
apiVersion: v1
kind: Service
metadata:
  name: galera
spec:
  selector:
    app: galera
  ports:
    - name: mysql
      port: 3306
---
# Headless: gives each member a name of its own.
apiVersion: v1
kind: Service
metadata:
  name: galera-pods
spec:
  clusterIP: None
  # Members must find one another before they are ready, because they get ready by joining.
  publishNotReadyAddresses: true
  selector:
    app: galera
  ports:
    - name: galera
      port: 4567
