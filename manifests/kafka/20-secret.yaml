# Replace it in your copy.
apiVersion: v1
kind: Secret
metadata:
  name: kafka
stringData:
  password: only-for-tests
