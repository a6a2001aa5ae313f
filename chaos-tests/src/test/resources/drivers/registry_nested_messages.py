"""Writes the first of two nested messages that follow a map, with normalize.schemas.

URL TOPIC register, URL TOPIC look-up   prints the value in Base64, or the registry's error code
"""
import base64
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

url, topic, action = sys.argv[1:]


def field(name, number):
    return {"name": name, "number": number, "type": "TYPE_STRING", "label": "LABEL_OPTIONAL"}


tags = {"name": "tags", "number": 1, "type": "TYPE_MESSAGE", "label": "LABEL_REPEATED", "typeName": ".Event.TagsEntry"}
nested = [{"name": "TagsEntry", "field": [field("key", 1), field("value", 2)], "options": {"mapEntry": True}},
          {"name": "Deposit", "field": [field("deposit", 1)]},
          {"name": "Withdrawal", "field": [field("withdrawal", 1)]}]
file = {"name": "event.proto", "syntax": "proto3",
        "messageType": [{"name": "Event", "field": [tags], "nestedType": nested}]}
pool = descriptor_pool.Default()
pool.AddSerializedFile(json_format.ParseDict(file, descriptor_pb2.FileDescriptorProto()).SerializeToString())
Deposit = message_factory.GetMessageClass(pool.FindMessageTypeByName("Event.Deposit"))

settings = {"normalize.schemas": True, "auto.register.schemas": action == "register"}
writer = ProtobufSerializer(Deposit, SchemaRegistryClient({"url": url}), settings)
try:
    print(base64.b64encode(writer(Deposit(deposit="5"), SerializationContext(topic, MessageField.VALUE))).decode())
except SchemaRegistryError as error:
    print(error.error_code)
