# Headless: gives each broker a name of its own. Clients learn from any broker which one leads a partition.
apiVersion: v1
kind: Service
metadata:
  name: kafka
spec:
  clusterIP: None
  # Controllers must find one another before they are ready.
  publishNotReadyAddresses: true
  selector:
    app: kafka
  ports:
    - name: client
      port: 9092
