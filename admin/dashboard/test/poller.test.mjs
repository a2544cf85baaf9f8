// Polling against a slow, a failing and a hanging server, with a clock that the test advances.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { close, load } from "./load.mjs";

after(close);
globalThis.sessionStorage = { getItem: () => null };
globalThis.BroadcastChannel = class {};
const { call, Failure, Timeout, TIMEOUT_SECONDS } = await load("/src/api/call.ts");
const { Poller } = await load("/src/api/poller.ts");

/** A poller with an interval of two seconds that has loaded the value -17 at time 0. */
async function freezer(context) {
  context.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const server = { value: -17, delayMillis: 0, failure: null, requests: 0 };
  const tab = { isVisible: true };
  const poller = new Poller(
    async () => {
      const { value, delayMillis, failure } = server;
      server.requests++;
      if (delayMillis > 0) {
        await new Promise((resolve) => setTimeout(resolve, delayMillis));
      }
      if (failure) {
        throw failure;
      }
      return value;
    },
    () => tab.isVisible,
  );
  const advance = async (millis) => {
    for (let elapsed = 0; elapsed < millis; elapsed += 100) {
      context.mock.timers.tick(100);
      await settle();
    }
  };
  poller.setInterval(2_000);
  poller.refresh();
  await settle();
  return { server, tab, poller, advance, shown: () => [poller.state.value.data, poller.state.value.staleness] };
}

const settle = () => new Promise((resolve) => setImmediate(resolve));

test("a response that takes longer than the interval arrives, and the data is stale until the server is fast", async (context) => {
  const { server, advance, shown } = await freezer(context);
  Object.assign(server, { value: 12, delayMillis: 6_000 });

  await advance(4_900);
  assert.deepEqual(shown(), [-17, null]);
  await advance(100);
  assert.deepEqual(shown(), [-17, { reason: "slow", since: 0 }]);
  await advance(3_000);
  assert.deepEqual(shown(), [12, { reason: "slow", since: 2_000 }]);
  assert.equal(server.requests, 2);

  server.delayMillis = 0;
  await advance(2_000);
  assert.deepEqual(shown(), [12, null]);
});

test("a failure keeps the data and marks it as stale, until a request succeeds", async (context) => {
  const { server, poller, advance, shown } = await freezer(context);
  server.failure = new Failure(503, null);

  await advance(6_000);
  assert.deepEqual(shown(), [-17, { reason: "failed", since: 0 }]);
  assert.equal(poller.state.value.failure.status, 503);

  server.failure = null;
  await advance(2_000);
  assert.deepEqual(poller.state.value, { data: -17, failure: null, loading: false, staleness: null });
});

test("data that has been deleted is no longer shown", async (context) => {
  const { server, advance, shown } = await freezer(context);
  server.failure = new Failure(404, null);

  await advance(2_000);

  assert.deepEqual(shown(), [undefined, null]);
});

test("refreshes during a request lead to one more request, which sees the change", async (context) => {
  const { server, poller, advance, shown } = await freezer(context);
  server.delayMillis = 1_000;
  poller.refresh();
  server.value = 12;

  poller.refresh();
  poller.refresh();
  await advance(2_000);

  assert.deepEqual(shown(), [12, null]);
  assert.equal(server.requests, 3);
});

test("a hidden tab sends no requests, and its old data is stale soon after it is shown", async (context) => {
  const { server, tab, poller, advance, shown } = await freezer(context);
  tab.isVisible = false;
  await advance(60_000);
  assert.equal(server.requests, 1);

  tab.isVisible = true;
  server.delayMillis = 1_000;
  poller.poll();
  await advance(500);

  assert.deepEqual(shown(), [-17, { reason: "slow", since: 0 }]);
});

test("a stopped poller sends no further request", async (context) => {
  const { server, poller, advance } = await freezer(context);
  server.delayMillis = 1_000;
  poller.refresh();
  poller.refresh();

  poller.stop();
  await advance(10_000);

  assert.equal(server.requests, 2);
});

test("a request without a response times out", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  context.mock.method(globalThis, "fetch", (url, { signal }) => {
    return new Promise((resolve, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  });

  const response = call("GET /nodes");
  context.mock.timers.tick(TIMEOUT_SECONDS * 1_000);

  await assert.rejects(response, Timeout);
});

test("a truncated body or the page of a proxy is a failure", async (context) => {
  for (const body of ['{"items": [', "<html>Sign in to the proxy</html>"]) {
    context.mock.method(globalThis, "fetch", async () => new Response(body));

    await assert.rejects(call("GET /nodes"), (error) => error instanceof Failure && error.status === 0);
  }
});
