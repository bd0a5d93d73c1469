# Headless: gives each member a name of its own. Clients learn from any member which one is the primary.
apiVersion: v1
kind: Service
metadata:
  name: mongodb
spec:
  clusterIP: None
  # Members must find one another before they are ready.
  publishNotReadyAddresses: true
  selector:
    app: mongodb
  ports:
    - name: mongodb
      port: 27017
