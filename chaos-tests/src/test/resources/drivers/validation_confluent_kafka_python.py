"""Sends records through librdkafka to a topic that rejects some, and prints the outcome of each.

Arguments: the bootstrap servers, the topic, the schema id, and `idempotent` or `transactional`. A valid payload has two
bytes, and the first one numbers the record.
"""
import struct
import sys

from confluent_kafka import KafkaException, Producer

BOOTSTRAP, TOPIC, SCHEMA_ID, KIND = sys.argv[1:]
SETTINGS = {"bootstrap.servers": BOOTSTRAP, "enable.idempotence": True, "linger.ms": 10000, "batch.num.messages": 3}


def send(producer, numbers, bad=None):
    for number in numbers:
        def report(error, _, number=number):
            print(number, "stored" if error is None else error.name())
        payload = bytes([number] if number == bad else [number, 0])
        producer.produce(TOPIC, struct.pack(">bi", 0, int(SCHEMA_ID)) + payload, partition=0, on_delivery=report)


def idempotent():
    producer = Producer(SETTINGS)
    producer.list_topics(TOPIC, 60)
    send(producer, range(12), bad=1)
    producer.flush(60)
    send(producer, range(12, 24), bad=16)
    producer.flush(60)


def transactional():
    producer = Producer({**SETTINGS, "transactional.id": TOPIC})
    producer.init_transactions(60)
    for numbers, bad in ((range(3), 1), (range(3, 6), None), (range(6, 9), 8), (range(9, 12), None)):
        producer.begin_transaction()
        send(producer, numbers, bad)
        try:
            producer.commit_transaction(60)
        except KafkaException as failure:
            if not failure.args[0].txn_requires_abort():
                raise
            producer.abort_transaction(60)


{"idempotent": idempotent, "transactional": transactional}[KIND]()
