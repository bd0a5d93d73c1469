# The class of volumes that were copied from legacy machines. It makes none: a claim without a volume
# that was made for it would be a mistake, and waits for one.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: migrated
  annotations:
    # Without this, the lab would take it for a class of local disks.
    zonefall.io/local-disks: 'false'
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Retain
