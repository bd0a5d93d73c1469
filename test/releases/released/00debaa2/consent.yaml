apiVersion: v1
kind: Namespace
metadata:
  name: zonefall
---
# If you apply this, you allow zonefall to break these node groups with these faults.
apiVersion: v1
kind: ConfigMap
metadata:
  name: consent
  namespace: zonefall
data:
  # kubectl get namespace kube-system -o jsonpath='{.metadata.uid}'
  clusterUid: "19178e70-d294-42fd-9aa4-02054e9cae16"
  # One a line: names of EKS node groups, or of Auto Scaling groups; * means every node.
  nodeGroups: |
    *
  # One a line; * means every fault except zone-packet-loss, zone-link-cut, zone-volume-stall.
  faults: |
    cordon-zone
    drain-zone
    delete-pod
    kill-process
    pause-process
    stop-instance
    power-cut
    out-of-service
    terminate-instance
    reboot-instance
    detach-volume
    stall-volume
    slow-volume
    zone-outage
    two-zone-outage
    zone-partition
    zone-packet-loss
    zone-link-cut
    zone-volume-stall
  # One a line: namespaces whose pods may go down with these nodes; * means all. kube-system always may.
  namespaces: |

