// Produces with Confluent's client of the REST Proxy, and prints one line for each call.
// Usage: node produce.js URL USER:PASSWORD
const KafkaRest = require("kafka-rest");

const [url, login] = process.argv.slice(2);
const headers = { Authorization: `Basic ${Buffer.from(login).toString("base64")}` };
const kafka = new KafkaRest({ url, headers });

function produce(target, ...args) {
  return new Promise((resolve) =>
    target.produce(...args, (error, response) => {
      console.log(error ? `${error.status} ${error.data.error_code}` : `stored ${response.offsets.length}`);
      resolve();
    }),
  );
}

async function main() {
  const lines = Array.from({ length: 1000 }, (_, i) => ({ key: `key-${i % 10}`, value: `line ${i} é` }));
  await produce(kafka.topic("app-lines"), lines);
  await produce(kafka.topic("app-lines").partition(2), "last");

  // The first request has the schema, and the second its id.
  const schema = new KafkaRest.AvroSchema({ type: "record", name: "User", fields: [{ name: "name", type: "string" }] });
  await produce(kafka.topic("app-users"), schema, { name: "Ada" });
  await produce(kafka.topic("app-users"), schema, { name: "Grace" });

  await produce(kafka.topic("app-users"), schema, { name: 1 });
  await produce(kafka.topic("other"), "denied");
  await produce(kafka.topic("app-lines"), "x".repeat(4 << 20));
}

main();
