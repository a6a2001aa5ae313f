"""The driver for confluent-kafka, the Python binding of librdkafka. Commands: see package io.moldau.chaos.clients."""

import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

FILLER = "|" + "the quick brown fox jumps over the lazy dog, " * 3
lock = threading.Lock()
common = dict(setting.split("=", 1) for setting in sys.argv[2:])


def emit(event, *fields):
    with lock:
        print(event, int(time.time() * 1000), *fields, sep="\t", flush=True)


class Member:
    def __init__(self, bootstrap, group, topics):
        settings = {
            "bootstrap.servers": bootstrap,
            "group.id": group,
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            **common,
        }
        if common.get("group.protocol") != "consumer":  # With KIP-848, these are group settings.
            settings.update({"heartbeat.interval.ms": 300, "session.timeout.ms": 30000})
        self.consumer = Consumer(settings)
        self.owned = set()
        self.topics = topics
        self.leaving = False
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def run(self):
        try:
            self.consumer.subscribe(self.topics, on_assign=self.on_assign, on_revoke=self.on_revoke)
            while not self.leaving:
                self.consume()
        except Exception as e:
            emit("failed", repr(e))
        finally:
            self.consumer.close()

    def consume(self):
        positions = {}
        for r in self.consumer.consume(500, timeout=0.2):
            if r.error():
                raise KafkaException(r.error())
            emit("record", r.topic(), r.partition(), r.offset(), r.key().decode(), r.value().decode().split("|")[0])
            positions[(r.topic(), r.partition())] = r.offset() + 1
        if positions:
            committed = self.consumer.commit(
                offsets=[TopicPartition(t, p, o) for (t, p), o in positions.items()], asynchronous=False)
            for tp in committed:
                emit("committed", tp.topic, tp.partition, tp.offset)

    def on_assign(self, consumer, partitions):
        self.owned.update(format_partitions(partitions).split(","))  # KIP-848 passes only the added ones.
        emit("assigned", ",".join(sorted(self.owned - {""})))

    def on_revoke(self, consumer, partitions):
        self.owned.difference_update(format_partitions(partitions).split(","))
        emit("revoked", format_partitions(partitions))


def format_partitions(partitions):
    return ",".join(sorted("%s-%d" % (p.topic, p.partition) for p in partitions))


def produce(bootstrap, topic, codec, start, count):
    failures = []
    producer = Producer({
        "bootstrap.servers": bootstrap,
        "compression.type": codec,
        "linger.ms": 5,
        "enable.idempotence": True,
        "queue.buffering.max.messages": 1000000,
    })
    for i in range(start, start + count):
        producer.produce(topic, key="k%d" % (i % 100), value="%d%s" % (i, FILLER),
                         on_delivery=lambda error, _: failures.append(error) if error else None)
    unsent = producer.flush(60)
    if unsent or failures:
        return emit("failed", "%d not sent, %s" % (unsent, failures[:1]))
    emit("produced", count)


def transactional_producer(bootstrap, topic):
    producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": topic})
    producer.init_transactions(30)
    return producer


def transact(bootstrap, topic, group):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": group})
    producer = transactional_producer(bootstrap, topic)

    def send(start, offset):
        producer.begin_transaction()
        for i in range(start, start + 10):
            producer.produce(topic, key="k%d" % (i % 100), value="%d%s" % (i, FILLER))
        producer.flush(30)
        producer.send_offsets_to_transaction(
            [TopicPartition(topic, 0, offset)], consumer.consumer_group_metadata(), 30)

    send(0, 5)
    producer.commit_transaction(30)
    send(10, 9)
    producer.abort_transaction(30)
    send(20, 7)
    transactional_producer(bootstrap, topic)
    try:
        producer.commit_transaction(30)
        emit("failed", "a fenced producer committed its transaction")
    except KafkaException:
        emit("produced", 10)


def main():
    bootstrap = sys.argv[1]
    member = None
    for line in sys.stdin:
        words = line.split()
        try:
            if words[0] == "produce":
                produce(bootstrap, words[1], words[2], int(words[3]), int(words[4]))
            elif words[0] == "transact":
                transact(bootstrap, words[1], words[2])
            elif words[0] == "join":
                member = Member(bootstrap, words[1], words[2].split(","))
            elif words[0] == "leave":
                member.leaving = True
                member.thread.join()
                emit("left")
        except Exception as e:
            emit("failed", repr(e))


main()
