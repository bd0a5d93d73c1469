# Volumes of a zone: the scheduler picks a node first, and the volume is made in its zone.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: kafka-gp2
provisioner: ebs.csi.aws.com
parameters:
  type: gp2
  encrypted: 'true'
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
