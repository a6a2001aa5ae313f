// Checks that a dialog does what it showed, once, to the object that it showed. ConsoleActionsIT runs it.
import assert from "node:assert/strict";
import { after } from "node:test";
import {
  browser,
  dialog,
  fill,
  inspect,
  logIn,
  open,
  page,
  press,
  row,
  setting,
  shows,
  step,
  submit,
} from "./browser.js";

after(() => browser.close());

const PASSWORD = setting("CONSOLE_PASSWORD");

/**
 * Sends a request as another user of the cluster would, and returns its response.
 * @param {string} route
 * @param {object} [body]
 * @returns {Promise<any>}
 */
async function api(route, body) {
  const [method = "", path] = route.split(" ");
  const response = await fetch(`${setting("CONSOLE_URL")}/api/v1${path}`, {
    method,
    headers: { Authorization: `Basic ${btoa(`admin:${PASSWORD}`)}` },
    body: body ? JSON.stringify(body) : null,
  });
  const result = await response.json();
  assert.equal(response.status, 200, `${route}: ${JSON.stringify(result)}`);
  return result;
}

/**
 * @param {string} name
 * @param {string[]} values
 */
async function create(name, ...values) {
  await api("POST /topics", { name, partitions: 1 });
  for (const text of values) {
    await api(`POST /topics/${name}/records`, { value: { text } });
  }
}

/**
 * @param {string} topic
 * @returns {Promise<Api.TopicRecord[]>}
 */
async function records(topic) {
  return (await api(`GET /topics/${topic}/records?from=oldest`)).records;
}

/** @param {string} topic */
async function values(topic) {
  return (await records(topic)).map((record) => record.value?.text);
}

/**
 * Submits the dialog, lets the node execute the request, drops its response, and submits again.
 * @param {string} label
 * @param {RegExp} path
 */
async function submitTwice(label, path) {
  let isLost = false;
  await page.route(path, async (route) => {
    const request = route.request();
    if (isLost || request.method() !== "POST" || ("to" in request.postDataJSON() && !request.postDataJSON().execute)) {
      return route.continue();
    }
    isLost = true;
    assert.equal((await route.fetch()).status(), 200);
    return route.abort();
  });
  await press(label, dialog);
  await shows("sends the same request again");
  assert.equal(await dialog.locator("fieldset :is(input, select, textarea):enabled").count(), 0);
  await inspect(`unconfirmed-${label.toLowerCase()}`);
  await press(label, dialog);
  await dialog.waitFor({ state: "detached" });
  await page.unroute(path);
}

/** @param {string} topic */
async function openFirstRecord(topic) {
  await open(`topics/${topic}/records`);
  await page.getByRole("heading", { name: topic, exact: true }).waitFor();
  await page.getByRole("list", { name: "Records" }).getByRole("button").first().click();
}

/** @param {string} name */
async function editSetting(name) {
  await page.getByLabel("Search settings").fill(name);
  await press(`Edit ${name}`);
}

/** @param {string} label */
function isOffered(label) {
  return dialog.getByRole("button", { name: label, exact: true }).isEnabled();
}

step("log in", async () => {
  await open("topics");
  await logIn("admin", PASSWORD);
  await row("jobs").waitFor();
});

step("a shift whose response was lost skips one record", async () => {
  await open("groups/workers");
  await press("Reset offsets");
  await fill({ "Reset to": "shift", Distance: "+1" });
  await shows(/skips 1\./);
  await submitTwice("Reset", /offset-reset/);
  assert.equal((await api("GET /groups/workers/offsets")).items[0].offset, "1");
});

step("a group that a consumer has used since is not deleted", async () => {
  await row("jobs").waitFor();
  await press("Delete");
  await api("POST /groups/workers/offset-reset", { to: "latest", execute: true });
  await fill({ Name: "workers" });
  await press("Delete", dialog);
  await shows("has other offsets than when it was shown");
  await press("Cancel", dialog);
  await api("GET /groups/workers");
});

step("a produce and a resend whose responses were lost store one record each", async () => {
  await create("once", "first");
  await openFirstRecord("once");
  await press("Resend");
  await shows("byte for byte");
  await submitTwice("Resend", /\/resend/);
  await press("Produce");
  await fill({ Value: "new" });
  await submitTwice("Produce", /\/records/);
  assert.deepEqual(await values("once"), ["first", "first", "new"]);
});

/** @type {[tab: string, button: string, fields: Record<string, string>, submit: string][]} */
const TOPIC_DIALOGS = [
  ["partitions", "Delete", { Name: "reused" }, "Delete"],
  ["partitions", "Delete records", { Records: "end", Name: "reused" }, "Delete"],
  ["partitions", "Add partitions", {}, "Add"],
  ["settings", "Edit cleanup.policy", { Value: "" }, "Save"],
  ["records", "Produce", { Value: "stray" }, "Produce"],
  ["records", "Resend", {}, "Resend"],
];

for (const [tab, button, fields, label] of TOPIC_DIALOGS) {
  step(`"${button}" leaves a newer topic of the same name alone`, async () => {
    await open("groups");
    await create("reused", "old");
    if (tab === "records") {
      await openFirstRecord("reused");
    } else {
      await open(`topics/reused/${tab}`);
    }
    await (tab === "settings" ? editSetting("cleanup.policy") : press(button));
    await fill(fields);
    // The topic is replaced while the request is on its way, so no preview can notice it.
    const path = /api\/v1\/topics\/reused/;
    let isReplaced = false;
    await page.route(path, async (route) => {
      const request = route.request();
      const isPreview = request.url().endsWith("/trim") && !request.postDataJSON().execute;
      if (!isReplaced && request.method() !== "GET" && !isPreview) {
        isReplaced = true;
        await api("DELETE /topics/reused");
        await create("reused", "new");
      }
      await route.continue();
    });
    await press(label, dialog);
    await shows("now belongs to another topic");
    await page.unroute(path);
    await press("Cancel", dialog);
    assert.deepEqual(await values("reused"), ["new"]);
    const { partitions, cleanupPolicy } = await api("GET /topics/reused");
    assert.deepEqual([partitions, cleanupPolicy], [1, "delete"]);
    await api("DELETE /topics/reused");
  });
}

step("a change of a password does not add a deleted user again", async () => {
  await api("PUT /users/leaver", { password: "first" });
  await open("access/users");
  await press("Change the password of leaver");
  await fill({ Password: "second" });
  await api("DELETE /users/leaver");
  await press("Change", dialog);
  await shows("has been deleted, so nothing was changed");
  await press("Cancel", dialog);
  assert.equal((await api("GET /users?search=leaver")).total, 0);
});

step("deleting all records keeps those that arrive after the preview", async () => {
  await create("growing", "shown");
  await open("topics/growing");
  await press("Delete records");
  await fill({ Records: "end", Name: "growing" });
  await page.route(/\/trim$/, async (route) => {
    if (route.request().postDataJSON().execute) {
      await api("POST /topics/growing/records", { value: { text: "later" } });
    }
    await route.continue();
  });
  await submit("Delete", "moldau topics empty growing");
  await page.unroute(/\/trim$/);
  assert.deepEqual(await values("growing"), ["later"]);
});

step("a copy has the headers of its record, in their order", async () => {
  await create("headers");
  const headers = [
    { key: "binary", value: { base64: "/wA=" } },
    { key: "trace", value: { text: "1" } },
    { key: "trace", value: null },
    { key: "a=b\nc ", value: { text: "two\r\nlines" } },
    { key: "", value: { text: "" } },
    { key: "trace", value: { text: " 2 " } },
  ];
  await api("POST /topics/headers/records", { value: { text: "original" }, headers });
  await openFirstRecord("headers");
  await press("Edit a copy");
  await fill({ Value: "edited" });
  await inspect("edit-a-copy");
  await submit("Produce", "edited");
  await press("Edit a copy", page.getByRole("listitem").filter({ hasText: "original" }));
  await fill({ "Value of header 2": "changed" });
  await press("Remove header 4", dialog);
  await submit("Produce", "changed");
  const [original, copy, changed] = await records("headers");
  assert.deepEqual(copy?.headers, original?.headers);
  assert.deepEqual(
    changed?.headers.map(({ key, value }) => [key, value && (value.text ?? value.base64)]),
    [
      ["binary", "/wA="],
      ["trace", "changed"],
      ["trace", null],
      ["", ""],
      ["trace", " 2 "],
    ],
  );
});

step("a retention shows its unit, and says which records it deletes", async () => {
  await create("kept", "valuable");
  await open("topics/kept/settings");
  await editSetting("retention.ms");
  await fill({ Value: "7" });
  await shows("7 ms. A plain number is in milliseconds.");
  await shows("The change deletes records older than 7 ms in kept");
  assert.equal(await isOffered("Save"), false);
  await inspect("setting-deletes-records");
  await fill({ Value: "7m" });
  await shows("m could mean minutes or months");
  await fill({ Value: "3d" });
  await shows("3 d. A plain number");
  await shows("No stored record is affected yet");
  await submit("Save", "retention.ms=3d");

  await editSetting("retention.ms");
  await dialog.getByLabel("Remove the override").check();
  await shows("Without the override: 604800000 (7 d)");
  await dialog.getByLabel("Remove the override").uncheck();
  await fill({ Value: "7", Name: "kept" });
  await submit("Save", "retention.ms=7");
  await row("7 ms").waitFor();
});

step("a cluster default and a new topic show the same", async () => {
  await open("settings");
  await editSetting("log.retention.bytes");
  await fill({ Value: "10" });
  await shows("The change deletes records beyond 10 B per partition in");
  assert.equal(await isOffered("Save"), false);
  await press("Cancel", dialog);
  await open("topics");
  await press("Create topic");
  await fill({ Settings: "retention.ms=7" });
  await shows("retention.ms is 7 ms.");
  await press("Cancel", dialog);
});

/** @param {object[]} fields */
const avro = (...fields) => JSON.stringify({ type: "record", name: "Order", fields });
/** @param {string} fields */
const protobuf = (fields) => `syntax = "proto3";\nmessage Order { ${fields} }`;
/** @param {object} properties */
const json = (properties) => JSON.stringify({ type: "object", properties, additionalProperties: false });

/** For each type: the first version, an incompatible one and a compatible one. */
const SCHEMAS = /** @type {const} */ ({
  AVRO: [avro({ name: "id", type: "int" }), avro({ name: "id", type: "boolean" }), avro({ name: "id", type: "long" })],
  PROTOBUF: [protobuf("int32 id = 1;"), protobuf("string id = 1;"), protobuf("int32 id = 1; string note = 2;")],
  JSON: [json({ id: { type: "integer" } }), json({ id: { type: "string" } }), json({ id: { type: "number" } })],
});

for (const [type, [first, incompatible, compatible]] of Object.entries(SCHEMAS)) {
  step(`a schema of the type ${type} is checked and registered`, async () => {
    await open("schemas");
    await press("Register a schema");
    await fill({ Subject: `${type}-value`, Type: type, Schema: "{ nonsense" });
    await shows("The schema is not valid.");
    await fill({ Schema: first });
    await submit("Register", `moldau schemas register ${type}-value`);
    await page.getByRole("heading", { name: "Version 1" }).waitFor();
    await press("New version");
    await fill({ Schema: incompatible });
    await shows("The schema is incompatible with the subject.");
    assert.equal(await isOffered("Register"), false);
    await inspect(`register-${type.toLowerCase()}`);
    await fill({ Schema: compatible });
    await submit("Register", "moldau schemas check");
    await shows("Version 2 can read the data of version 1.");
  });
}

step("a schema is registered with the user's own permissions", async () => {
  const acl = {
    principal: "User:guest",
    host: "*",
    permission: "allow",
    resourceType: "topic",
    patternType: "literal",
  };
  await api("POST /acls", { ...acl, operation: "write", resourceName: "own" });
  await api("POST /acls", { ...acl, operation: "describe", resourceName: "AVRO" });
  await page.context().clearCookies();
  await open("schemas");
  await page.reload();
  await logIn("guest", PASSWORD);
  await press("Register a schema");
  await fill({
    Subject: "AVRO-value",
    Schema: SCHEMAS.AVRO[2].replace("]", ',{"name":"n","type":"int","default":0}]'),
  });
  await press("Register", dialog);
  await dialog
    .getByRole("alert")
    .filter({ hasText: /denied|not authorized/i })
    .waitFor();
  await fill({ Subject: "own-value" });
  await press("Register", dialog);
  await shows("The schema is version 1 of own-value");
  assert.equal((await api("GET /schemas/AVRO-value")).version, 2);
});
