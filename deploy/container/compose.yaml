# Three nodes that form a cluster automatically:
#   docker compose -f deploy/container/compose.yaml up
# Clients on the host use 127.0.0.1:9091,127.0.0.1:9092,127.0.0.1:9093; clients in the Compose network use
# kafka1:19091,kafka2:19092,kafka3:19093. monitoring.yaml adds Prometheus and Grafana.
# For clients on other machines, set DOCKER_HOST_IP to an address of the host. Anybody who reaches it has full access.
services:
  kafka1:
    image: moldau
    hostname: kafka1
    container_name: kafka1
    stop_grace_period: 60s
    ports:
      - "${DOCKER_HOST_IP:-127.0.0.1}:9091:9091"
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_LISTENERS: LISTENER_DOCKER_INTERNAL://kafka1:19091,LISTENER_DOCKER_EXTERNAL://${DOCKER_HOST_IP:-127.0.0.1}:9091
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: LISTENER_DOCKER_INTERNAL:PLAINTEXT,LISTENER_DOCKER_EXTERNAL:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: LISTENER_DOCKER_INTERNAL
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
      MOLDAU_JOIN: kafka1,kafka2,kafka3
    volumes:
      - kafka1:/tmp/kafka-logs

  kafka2:
    image: moldau
    hostname: kafka2
    container_name: kafka2
    stop_grace_period: 60s
    ports:
      - "${DOCKER_HOST_IP:-127.0.0.1}:9092:9092"
    environment:
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: LISTENER_DOCKER_INTERNAL://kafka2:19092,LISTENER_DOCKER_EXTERNAL://${DOCKER_HOST_IP:-127.0.0.1}:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: LISTENER_DOCKER_INTERNAL:PLAINTEXT,LISTENER_DOCKER_EXTERNAL:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: LISTENER_DOCKER_INTERNAL
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
      MOLDAU_JOIN: kafka1,kafka2,kafka3
    volumes:
      - kafka2:/tmp/kafka-logs

  kafka3:
    image: moldau
    hostname: kafka3
    container_name: kafka3
    stop_grace_period: 60s
    ports:
      - "${DOCKER_HOST_IP:-127.0.0.1}:9093:9093"
    environment:
      KAFKA_BROKER_ID: 3
      KAFKA_ADVERTISED_LISTENERS: LISTENER_DOCKER_INTERNAL://kafka3:19093,LISTENER_DOCKER_EXTERNAL://${DOCKER_HOST_IP:-127.0.0.1}:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: LISTENER_DOCKER_INTERNAL:PLAINTEXT,LISTENER_DOCKER_EXTERNAL:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: LISTENER_DOCKER_INTERNAL
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
      MOLDAU_JOIN: kafka1,kafka2,kafka3
    volumes:
      - kafka3:/tmp/kafka-logs

volumes:
  kafka1:
  kafka2:
  kafka3:
