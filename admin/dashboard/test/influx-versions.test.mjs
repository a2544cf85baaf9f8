// Which settings the sink form shows and sends for each InfluxDB version.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { influxKeys, influxVersion, isBasicInfluxKey, withInfluxVersion } = await load(
  "/src/pages/telemetry/influx-versions.ts",
);

const SHARED = ["url", "version", "measurement", "separator", "headers", "timeout", "ca", "insecure", "added-later"];
const SPECIFIC = "database org bucket retention-policy username password password-file token token-file".split(" ");
const KEYS = [...SHARED, ...SPECIFIC].map((key) => ({ key, required: key === "url", example: `example of ${key}` }));

const names = (keys) => keys.map(({ key }) => key);

test("each version has its own settings and all shared settings, but none of another version", () => {
  assert.deepEqual(names(influxKeys(KEYS, "1")), [
    ...SHARED,
    ...["database", "retention-policy", "username", "password", "password-file"],
  ]);
  assert.deepEqual(names(influxKeys(KEYS, "2")), [...SHARED, "org", "bucket", "token", "token-file"]);
  assert.deepEqual(names(influxKeys(KEYS, "3")), [...SHARED, "database", "token", "token-file"]);
});

test("only the address, the destination and the credentials are outside of Advanced", () => {
  const basic = (version) => names(influxKeys(KEYS, version).filter((key) => isBasicInfluxKey(key, version)));

  assert.deepEqual(basic("1"), ["url", "database", "username", "password"]);
  assert.deepEqual(basic("2"), ["url", "org", "bucket", "token"]);
  assert.deepEqual(basic("3"), ["url", "database", "token"]);
});

test("the address and the destination are required, and credentials are optional", () => {
  const required = (version) => names(influxKeys(KEYS, version).filter((key) => key.required));

  assert.deepEqual(required("1"), ["url", "database"]);
  assert.deepEqual(required("2"), ["url", "org", "bucket"]);
  assert.deepEqual(required("3"), ["url", "database"]);
});

test("the example URL has the default port of the version", () => {
  const urls = ["1", "2", "3"].map((version) => influxKeys(KEYS, version)[0].example);

  assert.deepEqual(urls, ["http://127.0.0.1:8086", "http://127.0.0.1:8086", "http://127.0.0.1:8181"]);
});

test("a new sink has no version until the user selects one", () => {
  assert.equal(influxVersion(withInfluxVersion({})), undefined);
  assert.equal(influxVersion({ type: "influxdb" }), undefined);
});

test("a saved sink keeps its version and its settings, and the default version is 1", () => {
  const saved = { type: "influxdb", version: "2", token: "********", headers: [{ name: "X-Site" }] };

  assert.deepEqual(withInfluxVersion(saved), saved);
  assert.equal(influxVersion(saved), "2");
  assert.equal(influxVersion(withInfluxVersion({ type: "influxdb", database: "plant" })), "1");
  assert.deepEqual(withInfluxVersion({ type: "http" }), { type: "http" });
});
