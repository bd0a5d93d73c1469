# The application's topic. Two replicas are too few for the brokers' min.insync.replicas=2.
apiVersion: batch/v1
kind: Job
metadata:
  name: shop-topics
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: topics
          image: apache/kafka:4.1.1
          command:
            - /bin/bash
            - -c
            - |
              until (echo > /dev/tcp/kafka-0.kafka/9094) 2> /dev/null; do sleep 2; done
              /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka-0.kafka:9094 \
                --create --if-not-exists --topic orders --partitions 6 --replication-factor 2
          resources:
            requests:
              cpu: 50m
              memory: 128Mi
