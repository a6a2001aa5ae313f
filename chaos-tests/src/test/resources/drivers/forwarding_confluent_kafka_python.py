"""Forwards records in librdkafka transactions. Arguments: BOOTSTRAP INPUT OUTPUT."""
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer

TIMEOUT_S = 30
RECORDS_MAX = 500


def with_retries(call, *arguments):
    while True:
        try:
            return call(*arguments, TIMEOUT_S)
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


def forward(records, consumer, producer, target):
    producer.begin_transaction()
    for record in records:
        producer.produce(target, key=record.key(), value=record.value())
    positions = consumer.position(consumer.assignment())
    with_retries(producer.send_offsets_to_transaction, positions, consumer.consumer_group_metadata())
    with_retries(producer.commit_transaction)


def rewind(consumer):
    committed = consumer.committed(consumer.assignment(), TIMEOUT_S)
    for partition in committed:
        if partition.offset < 0:
            partition.offset = OFFSET_BEGINNING
    consumer.assign(committed)


def main(bootstrap, source, target):
    common = {"bootstrap.servers": bootstrap, "reconnect.backoff.max.ms": 1000}
    producer = Producer({**common, "transactional.id": "forwarding-" + source})
    with_retries(producer.init_transactions)
    consumer = Consumer({
        **common, "group.id": "forwarding-" + source, "enable.auto.commit": False,
        "auto.offset.reset": "earliest", "isolation.level": "read_committed"})
    consumer.subscribe([source])
    while True:
        records = [record for record in consumer.consume(RECORDS_MAX, 0.1) if not record.error()]
        try:
            if records:
                forward(records, consumer, producer, target)
        except KafkaException as failure:
            print("aborting the transaction after", failure, flush=True)
            with_retries(producer.abort_transaction)
            rewind(consumer)


main(*sys.argv[1:])
