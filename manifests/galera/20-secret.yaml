# This password is public. Change it for anything but a test.
apiVersion: v1
kind: Secret
metadata:
  name: galera
stringData:
  root: example-root-password
