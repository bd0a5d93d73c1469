# Replace both in your copy. The members log in to one another with the key: openssl rand -base64 756
apiVersion: v1
kind: Secret
metadata:
  name: mongodb
stringData:
  password: only-for-tests
  key: OnlyForTests
