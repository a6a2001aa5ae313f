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


def commits(producer, numbers, bad=None):
    producer.begin_transaction()
    send(producer, numbers, bad)
    try:
        producer.commit_transaction(60)
        return True
    except KafkaException as failure:
        if not failure.args[0].txn_requires_abort():
            raise
        producer.abort_transaction(60)
        return False


def transactional():
    producer = Producer({**SETTINGS, "transactional.id": TOPIC})
    producer.init_transactions(60)
    for first, bad in ((0, 1), (6, 8)):
        assert not commits(producer, range(first, first + 3), bad)
        # librdkafka skips the sequences of a rejected batch, and gets a new epoch only with the next abort.
        valid = range(first + 3, first + 6)
        assert commits(producer, valid) or commits(producer, valid)


{"idempotent": idempotent, "transactional": transactional}[KIND]()
