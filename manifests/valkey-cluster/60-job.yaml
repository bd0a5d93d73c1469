# Forms the shards. `valkey-cli --cluster create` knows no zones, so it could put a whole shard into one.
apiVersion: batch/v1
kind: Job
metadata:
  name: valkey-cluster-create
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: create
          image: valkey/valkey:8.1
          command:
            - bash
            - -c
            - |
              . /scripts/layout.sh
              # Each command is repeated, because one DNS pod may know a new name before the other does.
              for pod in "${pods[@]:1}"; do
                until address=$(getent hosts "$pod.valkey-cluster"); do sleep 1; done
                until ask "${pods[0]}" CLUSTER MEET "${address%% *}" 6379 | grep OK; do sleep 1; done
              done
              # A server refuses slots that another one has, so the Job may run again.
              until ask "${primaries[0]}" CLUSTER ADDSLOTSRANGE 0 5460; do sleep 1; done
              until ask "${primaries[1]}" CLUSTER ADDSLOTSRANGE 5461 10922; do sleep 1; done
              until ask "${primaries[2]}" CLUSTER ADDSLOTSRANGE 10923 16383; do sleep 1; done
              for at in 1 2 3 5 6 7; do
                until [ "$(role "${pods[at]}")" = slave ]; do
                  ask "${pods[at]}" CLUSTER REPLICATE "$(ask "${primaries[at % 3]}" CLUSTER MYID)" | grep OK || sleep 1
                done
              done
          env:
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: valkey-cluster
                  key: password
          volumeMounts:
            - name: scripts
              mountPath: /scripts
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
      volumes:
        - name: scripts
          configMap:
            name: valkey-cluster
