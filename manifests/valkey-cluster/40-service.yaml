# Headless: gives each pod a name of its own. Clients ask any pod where the slots are.
apiVersion: v1
kind: Service
metadata:
  name: valkey-cluster
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: valkey-cluster
  ports:
    - name: valkey
      port: 6379
