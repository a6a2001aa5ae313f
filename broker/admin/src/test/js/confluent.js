// Writes and reads records with Confluent's serializers, for SchemaRegistryIT and OutsideClientsIT. Data is in Base64.
//   node confluent.js URL write            registers the schemas and prints "TOPIC VALUE" lines
//   node confluent.js URL evolve           does so with a second version of each schema
//   node confluent.js URL read TOPIC=VALUE prints each value as JSON
import { createRequire } from "node:module";

const load = createRequire(new URL("../../../../../chaos-tests/clients/confluent-serializers/", import.meta.url));
const confluent = load("@confluentinc/schemaregistry");
const buf = load("@bufbuild/protobuf");
const { FileDescriptorSetSchema } = load("@bufbuild/protobuf/wkt");

const [url, action, ...values] = process.argv.slice(2);
const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
const { VALUE } = confluent.SerdeType;
const naming = { subjectNameStrategyType: "TOPIC" };

/**
 * @param {string} name
 * @param {number} number
 * @param {string} type
 * @param {string} [typeName]
 */
const field = (name, number, type, typeName) => ({
  name,
  jsonName: name,
  number,
  type,
  label: "LABEL_OPTIONAL",
  ...(typeName ? { typeName } : {}),
});

const isEvolved = action === "evolve";

/** Apicurio has no metadata. Elsewhere, a serializer selects its version by them. */
const isApicurio = url?.includes("/ccompat/");
const release = { release: String(action) };
const contract = isApicurio ? {} : { metadata: { properties: release } };
const selection = isApicurio ? { useLatestVersion: true } : { useLatestWithMetadata: release };

/** The compiled form of the Protobuf schemas below. */
const types = buf.createFileRegistry(
  buf.fromJson(FileDescriptorSetSchema, {
    file: [
      {
        name: "customer.proto",
        package: "shop",
        syntax: "proto3",
        messageType: [{ name: "Customer", field: [field("name", 1, "TYPE_STRING")] }],
      },
      {
        name: "order.proto",
        package: "shop",
        syntax: "proto3",
        dependency: ["customer.proto"],
        messageType: [
          { name: "Refund", field: [field("reason", 1, "TYPE_STRING")] },
          {
            name: "Order",
            field: [
              field("id", 1, "TYPE_INT32"),
              field("status", 2, "TYPE_STRING"),
              field("customer", 3, "TYPE_MESSAGE", ".shop.Customer"),
              ...(isEvolved ? [field("note", 4, "TYPE_STRING")] : []),
            ],
          },
        ],
      },
    ],
  }),
);
const Order = types.getMessage("shop.Order");

const FORMATS = {
  avro: {
    schemaType: "AVRO",
    Serializer: confluent.AvroSerializer,
    Deserializer: confluent.AvroDeserializer,
    reference: "shop.Customer",
    customer: JSON.stringify({
      type: "record",
      name: "Customer",
      namespace: "shop",
      fields: [{ name: "name", type: "string" }],
    }),
    order: JSON.stringify({
      type: "record",
      name: "Order",
      namespace: "shop",
      fields: [
        { name: "id", type: "int" },
        { name: "status", type: "string" },
        { name: "customer", type: "shop.Customer" },
        ...(isEvolved ? [{ name: "note", type: "string", default: "" }] : []),
      ],
    }),
  },
  protobuf: {
    schemaType: "PROTOBUF",
    Serializer: confluent.ProtobufSerializer,
    Deserializer: confluent.ProtobufDeserializer,
    reference: "customer.proto",
    customer: 'syntax = "proto3"; package shop; message Customer { string name = 1; }',
    order: `syntax = "proto3"; package shop; import "customer.proto";
      message Refund { string reason = 1; }
      message Order { int32 id = 1; string status = 2; Customer customer = 3; }`,
  },
  json_schema: {
    schemaType: "JSON",
    Serializer: confluent.JsonSerializer,
    Deserializer: confluent.JsonDeserializer,
    reference: "customer.json",
    customer: JSON.stringify({ type: "object", properties: { name: { type: "string" } }, required: ["name"] }),
    order: JSON.stringify({
      type: "object",
      properties: {
        id: { type: isEvolved ? "number" : "integer" },
        status: { type: "string" },
        customer: { $ref: "customer.json" },
      },
    }),
  },
};

if (action !== "read") {
  for (const [topic, { schemaType, Serializer, reference, customer, order }] of Object.entries(FORMATS)) {
    const subject = `${topic}-customer`;
    // The Protobuf serializer can register the descriptors of a message and its imports itself.
    const registersItself = isEvolved && topic === "protobuf";
    if (!registersItself) {
      await client.register(subject, { schemaType, schema: customer });
      const references = [{ name: reference, subject, version: 1 }];
      await client.register(`${topic}-value`, { schemaType, schema: order, references, ...contract });
    }
    const serializer = new Serializer(client, VALUE, {
      ...naming,
      ...(registersItself ? {} : selection),
      autoRegisterSchemas: registersItself,
      validate: true,
      registry: types,
    });
    for (const [id, status] of ["PAID", "FAILED", "PAID"].entries()) {
      const message = { id, status, customer: { name: `Zoë ${id}` }, ...(isEvolved ? { note: "Node.js" } : {}) };
      const bytes = await serializer.serialize(topic, topic === "protobuf" ? buf.create(Order, message) : message);
      console.log(topic, bytes.toString("base64"));
    }
  }
} else {
  for (const argument of values) {
    const topic = /** @type {keyof typeof FORMATS} */ (argument.slice(0, argument.indexOf("=")));
    const bytes = Buffer.from(argument.slice(topic.length + 1), "base64");
    const deserializer = new FORMATS[topic].Deserializer(client, VALUE, { ...naming, validate: true });
    if (isApicurio) {
      // The client cannot parse a .proto file, and Apicurio returns no compiled descriptors.
      deserializer.toFileDesc = () => Order.file;
    }
    const message = await deserializer.deserialize(topic, bytes);
    console.log(JSON.stringify(message, (name, value) => (name === "$typeName" ? undefined : value)));
  }
}
