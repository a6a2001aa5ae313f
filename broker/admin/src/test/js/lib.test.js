// Tests the console's modules that need no browser.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { encode } from "../../main/resources/io/moldau/broker/admin/console/lib/api.js";
import { bytes, count, duration, localTime } from "../../main/resources/io/moldau/broker/admin/console/lib/format.js";
import { hexDump, isJson, jsonTokens } from "../../main/resources/io/moldau/broker/admin/console/lib/payload.js";
import { moldau, quote } from "../../main/resources/io/moldau/broker/admin/console/lib/shell.js";
import { parseTime } from "../../main/resources/io/moldau/broker/admin/console/lib/time.js";

test("offsets above 2^53 keep their digits", () => {
  assert.equal(count("9223372036854775807"), "9,223,372,036,854,775,807");
});

test("indenting JSON changes neither numbers nor strings", () => {
  const json = '{"id":9007199254740993,"a":[],"b":[1.10,{"c":"x\\",{ y"}]}';
  const indented = jsonTokens(json, true)
    .map((token) => token.text)
    .join("");
  assert.equal(
    indented,
    '{\n  "id": 9007199254740993,\n  "a": [],\n  "b": [\n    1.10,\n    {\n      "c": "x\\",{ y"\n    }\n  ]\n}',
  );
  assert.equal(isJson(json.slice(0, -1)), false);
});

test("a hex dump replaces bytes that are not printable", () => {
  assert.match(hexDump(Uint8Array.of(0, 65, 255)), /^000000 {2}00 41 ff +\.A\.$/);
});

test("sizes, durations and invalid timestamps are readable", () => {
  assert.deepEqual(
    [bytes(999), bytes(1536), duration(0.25), duration(1500), duration(90_000_000)],
    ["999 B", "1.5 KiB", "0.25 ms", "1.5 s", "1 d 1 h"],
  );
  assert.equal(localTime(2 ** 62), String(2 ** 62));
});

test("the shell reads a quoted word as the original text", () => {
  for (const word of ["", "a b", "it's", "$(echo x) `echo y` $HOME *", "~", "a\nb\\'\u001b[2J", "\u202e주문"]) {
    assert.equal(execFileSync("bash", ["-c", `printf %s ${quote(word)}`], { encoding: "utf8" }), word);
    assert.doesNotMatch(quote(word), /[\p{Cc}\p{Bidi_Control}]/u);
  }
});

test("an operand is not mistaken for an option", () => {
  assert.equal(moldau("groups delete", ["--all"], { "-p": 0, "-x": null }), "moldau groups delete -p 0 -- --all");
});

test("the value of an option is not mistaken for an option", () => {
  assert.equal(
    moldau("acls allow", [], { "--group": "--cluster", "-o": -5 }),
    "moldau acls allow --group=--cluster -o -5",
  );
});

test("a typed time is one instant or is rejected", () => {
  process.env.TZ = "Europe/Prague";
  assert.equal(parseTime("2026-07-01T12:00", "local").ms, Date.parse("2026-07-01T10:00:00Z"));
  assert.equal(parseTime("2026-10-25T03:30", "local").ms, Date.parse("2026-10-25T02:30:00Z"));
  assert.equal(parseTime("2026-10-25T02:30", "utc").ms, Date.parse("2026-10-25T02:30:00Z"));
  assert.match(String(parseTime("2026-10-25T02:30", "local").problem), /twice/);
  assert.match(String(parseTime("2026-03-29T02:30", "local").problem), /skip/);
  for (const value of ["", "1798000000", "0026-01-01T00:00"]) {
    assert.equal(parseTime(value, "local").ms, null);
  }
});

test("a name that is not a safe path segment is sent in the query", () => {
  assert.equal(encode("GET /groups/{group}", { group: ".." }).url, "api/v1/groups/-?group=..");
  assert.equal(encode("GET /groups/{group}", { group: "a.b" }).url, "api/v1/groups/a.b");
});
