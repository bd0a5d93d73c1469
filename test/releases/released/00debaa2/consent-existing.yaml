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
    db-a
    db-b
  # One a line; * means every fault except zone-packet-loss, zone-link-cut, zone-volume-stall.
  faults: |
    zone-outage
    zone-partition
  # One a line: namespaces whose pods may go down with these nodes; * means all. kube-system always may.
  namespaces: |

  # One a line: running databases that zonefall may take down, and write its own test data to.
  # An outage is a real power cut. It can lose other clients' recent writes, just as it can lose the test's own.
  # Name only databases that may lose data, and have a backup.
  databases: |
    shop/orders
  # One a line: those whose primary zonefall may move into a zone before it takes that zone away.
  # Each switchover stops writes for some seconds. The primary is not moved back.
  switchover: |
    shop/orders
  # A run is refused if a fault could destroy more than recent writes, for example all data of a
  # server without persistence. zonefall plan names each such loss. To accept one, add a line here.
  acceptedLosses: |
    # shop/orders:no-persistence
