"""Produces to a topic before and after its recreation, with one idempotent producer."""
import sys

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic

settings = {"bootstrap.servers": sys.argv[1]}
topic = sys.argv[2]
admin = AdminClient(settings)
producer = Producer({**settings, "enable.idempotence": True, "batch.num.messages": 1})
errors = []

for values in (["old"] * 3, ["a", "b", "c"]):
    if values[0] != "old":
        admin.delete_topics([topic])[topic].result()
    admin.create_topics([NewTopic(topic, 1, 1)])[topic].result()
    for value in values:
        producer.produce(topic, value, on_delivery=lambda error, _: errors.append(error))
    producer.flush(60)

if errors != [None] * 6:
    sys.exit(str(errors))
