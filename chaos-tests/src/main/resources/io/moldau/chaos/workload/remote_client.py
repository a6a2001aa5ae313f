"""A producer and consumer for Python client libraries, controlled by a line protocol on standard input.

    send TOPIC:PARTITION:VALUE...        -> sent (OFFSET | - | !)... [# ERROR]
    assign TOPIC:PARTITION:OFFSET...     -> assigned
    poll MILLISECONDS                    -> polled TOPIC:PARTITION:OFFSET=VALUE...
    quit

With librdkafka, init makes the producer transactional, with the client's name as its id. These requests give the response "done":

    init TRANSACTION_TIMEOUT_MS REQUEST_TIMEOUT_MS
    begin
    offsets GROUP TOPIC:PARTITION:OFFSET...
    commit
    abort

In a send response, - means that the outcome is unknown and ! that the record definitely failed.
Any other error gives the response "failed REASON". The parent process writes the history.

CLIENT_SECURITY in the environment has the Java client's settings for SASL_SSL with SCRAM, and the username and password,
as lines of KEY=VALUE. It is empty for plaintext.
"""
from __future__ import annotations

import os
import sys

RECORD_BYTES = 100
DELIVERY_TIMEOUT_MS = 60000


def record(value):
    return str(value).ljust(RECORD_BYTES).encode()


def parse(words):
    """Parses arguments of the form TOPIC:PARTITION:NUMBER."""
    return [(t, int(p), int(n)) for t, p, n in (word.rsplit(":", 2) for word in words)]


def security_settings(certificate_key: str, user_key: str, password_key: str) -> dict[str, str]:
    """Translates CLIENT_SECURITY. The arguments are the names of the settings that differ between the libraries."""
    java = dict(line.split("=", 1) for line in os.environ["CLIENT_SECURITY"].splitlines())
    if not java:
        return {}
    return {"security.protocol": java["security.protocol"], "sasl.mechanism": java["sasl.mechanism"],
            certificate_key: java["ssl.truststore.location"], user_key: java["username"], password_key: java["password"]}


class Librdkafka:
    def __init__(self, bootstrap, name):
        import confluent_kafka

        self.lib = confluent_kafka
        self.version = "librdkafka %s (confluent_kafka %s)" % (
            confluent_kafka.libversion()[0], confluent_kafka.version()[0])
        common = {"bootstrap.servers": bootstrap, "client.id": name, "log_level": 0,
                  "reconnect.backoff.max.ms": 500, "topic.metadata.refresh.interval.ms": 10000,
                  **security_settings("ssl.ca.location", "sasl.username", "sasl.password")}
        self.producer_settings = dict(common, **{
            "acks": "all", "enable.idempotence": True, "linger.ms": 0,
            "message.timeout.ms": DELIVERY_TIMEOUT_MS})
        # The ACLs of a secure run allow only groups with this prefix.
        self.consumer_settings = dict(common, **{
            "group.id": "chaos-" + name, "enable.auto.commit": False, "auto.offset.reset": "earliest",
            "check.crcs": True, "isolation.level": "read_committed"})
        self.timeout_s = DELIVERY_TIMEOUT_MS / 1000
        self.producer = None
        self.consumer = None

    def init(self, transaction_timeout_ms, request_timeout_ms):
        self.timeout_s = int(transaction_timeout_ms) / 1000
        self.producer = self.lib.Producer(dict(self.producer_settings, **{
            "transactional.id": self.producer_settings["client.id"],
            "transaction.timeout.ms": transaction_timeout_ms, "message.timeout.ms": transaction_timeout_ms,
            "socket.timeout.ms": request_timeout_ms, "request.timeout.ms": request_timeout_ms}))
        self.producer.init_transactions(self.timeout_s)

    def begin(self):
        self.producer.begin_transaction()

    def offsets(self, group, *positions):
        if self.consumer is None:
            # Only a consumer can describe a group. This one never joins it.
            self.consumer = self.lib.Consumer(dict(self.consumer_settings, **{"group.id": group}))
        self.producer.send_offsets_to_transaction(
            [self.lib.TopicPartition(*position) for position in parse(positions)],
            self.consumer.consumer_group_metadata(), self.timeout_s)

    def commit(self):
        self.producer.commit_transaction(self.timeout_s)

    def abort(self):
        self.producer.abort_transaction(self.timeout_s)

    def send(self, records):
        if self.producer is None:
            self.producer = self.lib.Producer(self.producer_settings)
        results = ["-"] * len(records)
        errors = []

        def delivery_callback(index):
            def callback(error, message):
                if error is None:
                    results[index] = str(message.offset())
                else:
                    errors.append(str(error))
            return callback

        for index, (topic, partition, value) in enumerate(records):
            try:
                self.producer.produce(topic, record(value), partition=partition, on_delivery=delivery_callback(index))
            except (BufferError, self.lib.KafkaException) as e:
                results[index] = "!"
                errors.append(str(e))
        self.producer.flush(self.timeout_s + 10)
        return results, errors

    def assign(self, positions):
        if self.consumer is None:
            self.consumer = self.lib.Consumer(self.consumer_settings)
        self.consumer.assign([self.lib.TopicPartition(t, p, o) for t, p, o in positions])

    def poll(self, ms):
        for message in self.consumer.consume(500, ms / 1000):
            if message.error() is None:
                yield message.topic(), message.partition(), message.offset(), message.value()


class KafkaPython:
    def __init__(self, bootstrap, name):
        import kafka

        self.lib = kafka
        self.version = "kafka-python %s" % kafka.__version__
        self.bootstrap = bootstrap.split(",")
        self.name = name
        security = security_settings("ssl.cafile", "sasl.plain.username", "sasl.plain.password")
        self.security = {key.replace(".", "_"): value for key, value in security.items()}
        self.producer = None
        self.consumer = None

    def new_producer(self):
        # Retries are disabled, because without idempotence a retry after a lost response writes a duplicate.
        return self.lib.KafkaProducer(
            bootstrap_servers=self.bootstrap, client_id=self.name, acks="all", retries=0,
            max_in_flight_requests_per_connection=1, max_block_ms=5000, metadata_max_age_ms=10000, **self.security)

    def send(self, records):
        if self.producer is None:
            self.producer = self.new_producer()
        results = ["-"] * len(records)
        errors = []
        futures = []
        for index, (topic, partition, value) in enumerate(records):
            try:
                futures.append((index, self.producer.send(topic, record(value), partition=partition)))
            except Exception as e:
                results[index] = "!"
                errors.append(repr(e))
        for index, future in futures:
            try:
                results[index] = str(future.get(timeout=DELIVERY_TIMEOUT_MS / 1000).offset)
            except Exception as e:
                errors.append(repr(e))
        return results, errors

    def assign(self, positions):
        if self.consumer is None:
            self.consumer = self.lib.KafkaConsumer(
                bootstrap_servers=self.bootstrap, client_id=self.name, enable_auto_commit=False,
                auto_offset_reset="earliest", metadata_max_age_ms=10000, **self.security)
        partitions = [self.lib.TopicPartition(t, p) for t, p, _ in positions]
        self.consumer.assign(partitions)
        for partition, (_, _, offset) in zip(partitions, positions):
            self.consumer.seek(partition, offset)

    def poll(self, ms):
        for partition, records in self.consumer.poll(timeout_ms=ms).items():
            for r in records:
                yield partition.topic, partition.partition, r.offset, r.value


def handle_request(client, line):
    words = line.split()
    if words[0] == "send":
        results, errors = client.send(parse(words[1:]))
        tail = " # " + errors[0].replace("\n", " ") if errors else ""
        return "sent " + " ".join(results) + tail
    if words[0] == "assign":
        client.assign(parse(words[1:]))
        return "assigned"
    if words[0] in ("init", "begin", "offsets", "commit", "abort"):
        getattr(client, words[0])(*words[1:])
        return "done"
    records = client.poll(int(words[1]))
    return "polled " + " ".join("%s:%d:%d=%s" % (t, p, o, v.decode().strip()) for t, p, o, v in records)


def main():
    library, bootstrap, name = sys.argv[1:4]
    try:
        client = {"librdkafka": Librdkafka, "kafka-python": KafkaPython}[library](bootstrap, name)
    except ImportError as e:
        print("missing %s" % e, flush=True)
        return
    print("ready %s" % client.version, flush=True)
    for line in sys.stdin:
        if line.strip() == "quit":
            return
        try:
            print(handle_request(client, line), flush=True)
        except Exception as e:
            print("failed %s" % repr(e).replace("\n", " "), flush=True)


if __name__ == "__main__":
    main()
