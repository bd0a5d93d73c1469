# Replace this password in your copy.
apiVersion: v1
kind: Secret
metadata:
  name: valkey-cluster
stringData:
  password: only-for-tests
