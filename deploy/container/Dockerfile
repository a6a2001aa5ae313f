# One node of Moldau. Build it from the top of the checkout after `./mvnw package`:
#   docker build -f deploy/container/Dockerfile -t moldau .
FROM eclipse-temurin:25-jre

# Data is where Kafka has it by default, so that a compose file written for Kafka keeps its volumes.
RUN useradd --uid 1001 --no-create-home moldau && mkdir /tmp/kafka-logs && chown moldau /tmp/kafka-logs

COPY deploy/target/moldau /usr/local/bin/moldau
COPY deploy/target/moldau.aot /usr/local/bin/moldau.aot

USER moldau
ENV KAFKA_LOG_DIRS=/tmp/kafka-logs
VOLUME /tmp/kafka-logs
# Where the apache/kafka and Bitnami images expect a mounted settings file.
ENV MOLDAU_CONFIG_SEARCH=/mnt/shared/config/server.properties:/bitnami/kafka/config/server.properties

# Clients, and the other nodes.
EXPOSE 9092 9094

HEALTHCHECK --interval=5s --start-period=30s \
    CMD bash -c 'exec 3<>/dev/tcp/127.0.0.1/9644 && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -1 <&3 | grep -q " 200 "'

# The controller is asked to move this node's leaderships away before it stops.
STOPSIGNAL SIGTERM
ENTRYPOINT ["moldau"]
CMD ["start", "--log-format", "json"]
