// Writes the second of two nested messages that follow a map, and prints the value in Base64.
//   node registry_nested_messages.mjs DIRECTORY_OF_THE_CLIENT URL TOPIC
import { createRequire } from "node:module";

const [directory, url, topic] = process.argv.slice(2);
const load = createRequire(`${directory}/`);
const confluent = load("@confluentinc/schemaregistry");
const buf = load("@bufbuild/protobuf");
const { FileDescriptorSetSchema } = load("@bufbuild/protobuf/wkt");

const field = (name, number) => ({ name, jsonName: name, number, type: "TYPE_STRING", label: "LABEL_OPTIONAL" });
const tags = { ...field("tags", 1), type: "TYPE_MESSAGE", label: "LABEL_REPEATED", typeName: ".Event.TagsEntry" };
const nestedType = [
  { name: "TagsEntry", field: [field("key", 1), field("value", 2)], options: { mapEntry: true } },
  { name: "Deposit", field: [field("deposit", 1)] },
  { name: "Withdrawal", field: [field("withdrawal", 1)] },
];
const file = { name: "event.proto", syntax: "proto3", messageType: [{ name: "Event", field: [tags], nestedType }] };
const registry = buf.createFileRegistry(buf.fromJson(FileDescriptorSetSchema, { file: [file] }));

const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
const settings = { subjectNameStrategyType: "TOPIC", autoRegisterSchemas: true, registry };
const serializer = new confluent.ProtobufSerializer(client, confluent.SerdeType.VALUE, settings);
const message = buf.create(registry.getMessage("Event.Withdrawal"), { withdrawal: "5" });
console.log((await serializer.serialize(topic, message)).toString("base64"));
