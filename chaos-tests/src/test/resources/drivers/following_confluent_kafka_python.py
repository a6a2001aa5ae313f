"""The counterpart of FollowingClients.java for librdkafka. Arguments: BOOTSTRAP NAME KIND..."""

import sys
import threading
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer, TopicPartition

BOOTSTRAP, NAME, *KINDS = sys.argv[1:]
TIMEOUT_S = 300


def report(kind, value):
    sys.stdout.write(f"{kind} {value} {time.time_ns() // 1_000_000}\n")
    sys.stdout.flush()


def send(producer, kind, value):
    errors = []
    producer.produce(f"{NAME}-{kind}", value, on_delivery=lambda error, _: errors.append(error))
    while not errors:
        producer.poll(0.05)
    if errors[0]:
        raise KafkaException(errors[0])


def produce(kind):
    settings = {"bootstrap.servers": BOOTSTRAP, "enable.idempotence": True}
    transacts = kind == "transactional"
    if transacts:
        settings["transactional.id"] = NAME
    producer = None
    while True:
        value = str(time.time_ns())
        try:
            if producer is None:
                producer = Producer(settings)
                if transacts:
                    producer.init_transactions(TIMEOUT_S)
            if transacts:
                producer.begin_transaction()
            send(producer, kind, value)
            if transacts:
                producer.commit_transaction(TIMEOUT_S)
            report(kind, value)
        except KafkaException as failure:
            print(kind, failure, file=sys.stderr)
            try:
                producer.abort_transaction(TIMEOUT_S)
            except KafkaException:
                report(kind, "replaced")
                producer = None
        time.sleep(0.2)


def consume(kind):
    settings = {
        "bootstrap.servers": BOOTSTRAP,
        "group.id": f"{NAME}-{kind}",
        "auto.offset.reset": "latest" if kind == "assigned" else "earliest",
        "enable.auto.commit": kind != "assigned",
    }
    if kind == "consumer":
        settings["group.protocol"] = "consumer"
    consumer = Consumer(settings)
    if kind == "assigned":
        consumer.assign([TopicPartition("input", 0, OFFSET_BEGINNING)])
    else:
        consumer.subscribe(["input"])
    while True:
        message = consumer.poll(1)
        if message is not None and message.error():
            print(kind, message.error(), file=sys.stderr)
        elif message is not None:
            report(kind, message.value().decode())


for each in KINDS:
    work = produce if each in ("idempotent", "transactional") else consume
    threading.Thread(target=work, args=(each,), daemon=True).start()
sys.stdin.read()
