// The addresses that devices are given, and the packets of the lessons.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
const { urlOf, isLoopback } = await load("/src/api/addresses.ts");
const { ownNode } = await load("/src/api/cluster.ts");
const { decode, encode } = await load("/src/pages/start/packets.ts");

test("a device gets an address that it can reach", () => {
  const all = {
    name: "tcp://0.0.0.0:1883",
    transport: "tcp",
    address: "[0:0:0:0:0:0:0:0]:1883",
    hosts: ["192.168.1.20"],
    node: "n1",
  };

  location.hostname = "localhost";
  assert.equal(urlOf(all), "mqtt://192.168.1.20:1883");
  assert.equal(urlOf({ ...all, hosts: [] }), "mqtt://localhost:1883");
  location.hostname = "pi.local";
  assert.equal(urlOf(all), "mqtt://pi.local:1883");
  assert.equal(urlOf({ ...all, address: "[0:0:0:0:0:0:0:1]:1883" }), "mqtt://[::1]:1883");
  ownNode.value = "n2";
  assert.equal(urlOf(all), "mqtt://192.168.1.20:1883");
});

test("loopback is recognized in each spelling", () => {
  const local = ["localhost:18083", "127.0.0.2", "::1", "[::1]:80", "[0:0:0:0:0:0:0:1]:1883"];

  assert.deepEqual([...local, "0.0.0.0:1", "[fe80::1]:1", "localhost.example"].filter(isLoopback), local);
});

test("a packet is read only when it is complete", () => {
  const packet = { type: "PUBLISH", topic: "a/é", payload: "x".repeat(200), id: 300, qos: 1, retain: true, dup: false };
  const bytes = encode(packet, "", {});

  bytes.forEach((_, length) => assert.equal(decode(bytes.slice(0, length)), null));
  assert.deepEqual(decode(Uint8Array.from([...bytes, 0xd0, 0])), { packet, size: bytes.length });
});
