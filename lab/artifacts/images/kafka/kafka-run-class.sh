#!/bin/bash
# Takes the same variables as Kafka's script of this name.
jmx=${KAFKA_JMX_OPTS:--Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.ssl=false}
exec java ${KAFKA_HEAP_OPTS:--Xmx256M} \
  ${KAFKA_JVM_PERFORMANCE_OPTS:--XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35} \
  $jmx ${JMX_PORT:+-Dcom.sun.management.jmxremote.port=$JMX_PORT} \
  ${KAFKA_LOG4J_OPTS:--Dlog4j2.configurationFile=/opt/kafka/config/tools-log4j2.yaml} \
  -cp "${CLASSPATH:+$CLASSPATH:}/opt/kafka/libs/*" $KAFKA_OPTS "$@"
