// The ranking of the search dialog, with the real manual and the real keywords.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { REPOSITORY } from "../build/manual-sources.mjs";
import { renderManual } from "../build/render-manual.mjs";
import { close, load } from "./load.mjs";

after(close);
const { rank, WEAK_SCORE } = await load("/src/search/rank.ts");
const { ManualSearch } = await load("/src/search/manual-search.ts");
const { PAGES } = await load("/src/pages.ts");
const texts = {};
for (const language of ["en", "fr", "es"]) {
  texts[language] = (await load(`/src/text/${language}/index.ts`))[language];
}
const manual = new ManualSearch(JSON.parse(renderManual(REPOSITORY).get("search.json")));
const ROLES = ["viewer", "operator", "administrator"];
const SETTINGS = ["cluster", "admin.password", "admin.tls", "log.level", "log.levels.mqtt", "listeners.0.allow-anonymous", "limits.keep-alive"];

function search(query, { language = "en", role = "administrator", ...sources } = {}) {
  const may = (needed) => ROLES.indexOf(role) >= ROLES.indexOf(needed);
  return rank(query, { text: texts[language], may, manual, settings: may("operator") ? SETTINGS : undefined, ...sources });
}

/** `expected` maps each query to a path of the dashboard or a target in the manual. */
function assertFirst(expected, options) {
  const first = (query) => search(query, options).map((result) => result.path ?? result.manual)[0];
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((query) => [query, first(query)])), expected);
}

const COMMON_WORDS = {
  influx: "/sinks",
  cluster: "/nodes",
  acl: "/authorization",
  ACLs: "/authorization",
  tls: "/listeners",
  backup: "/settings",
  password: "/users",
  ssl: "/listeners",
  certificate: "/listeners",
  ldap: "/authentication",
  jwt: "/authentication",
  prometheus: "monitoring#prometheus",
  grafana: "/history?connect=grafana",
  kafka: "/sinks",
  retain: "/retained",
  bridge: "/bridges",
  websocket: "/websocket",
  port: "/listeners",
  log: "operations#logs",
  upgrade: "backup-and-upgrade#upgrade-a-node",
  "home assistant": "home",
  zigbee2mqtt: "/devices",
  telegram: "/alarms?tab=channels",
  "rule engine": "/rules",
  "change password": "/settings",
  letsencrypt: "acme",
  mosquitto: "mosquitto",
  persistence: "guarantees#what-survives-a-crash",
  $SYS: "system-topics",
  "how to backup": "/settings",
};

for (const language of Object.keys(texts)) {
  test(`common English words lead to the right place in ${language}, even before the index is loaded`, () => {
    assertFirst(COMMON_WORDS, { language });
    assertFirst(COMMON_WORDS, { language, manual: undefined, settings: undefined });
  });

  test(`the title of each page finds that page first in ${language}`, () => {
    const named = PAGES.filter(({ name }) => name);

    assertFirst(Object.fromEntries(named.map(({ name, path }) => [texts[language].frame.pages[name], path])), { language });
  });
}

test("French and Spanish words work with and without accents", () => {
  assertFirst(
    { "mot de passe": "/users", sauvegarde: "/settings", certificat: "/listeners", "mise a jour": "backup-and-upgrade#upgrade-a-node" },
    { language: "fr" },
  );
  assertFirst({ contrasena: "/users", "copia de seguridad": "/settings", clúster: "/nodes", puerto: "/listeners" }, { language: "es" });
});

test("the beginning of a keyword is enough", () => {
  assertFirst({ infl: "/sinks", passw: "/users", clus: "/nodes", promet: "monitoring#prometheus" });
});

test("a setting leads to the Configuration page, or to the reference if that page does not list it", () => {
  assertFirst({
    "log.level": "/configuration?q=log.level",
    allow_anonymous: "/configuration?q=listeners.0.allow-anonymous",
    keepalive: "/configuration?q=limits.keep-alive",
    "authentication.ldap.url": "configuration#authenticationldap",
  });
});

test("the manual is found by its headings, and with a low score by its text", () => {
  assertFirst({ "volume snapshots": "backup-and-upgrade#volume-snapshots", "password guessing": "authentication#password-guessing-and-floods" });
  assert.ok(search("argon2id").some((result) => result.manual?.startsWith("authentication") && result.score < WEAK_SCORE));
});

test("a viewer gets the manual instead of pages and settings that need another role", () => {
  const forbidden = new Set(PAGES.filter(({ role }) => role).map(({ path }) => path));

  const paths = ["", "a", "log.level", ...Object.keys(COMMON_WORDS)].flatMap((query) => search(query, { role: "viewer" }));

  assert.deepEqual(paths.filter(({ path }) => forbidden.has(path?.split("?")[0])), []);
  assertFirst(
    { acl: "access-rules", backup: "backup-and-upgrade#back-up", password: "/settings", "log.level": "configuration#log" },
    { role: "viewer" },
  );
});

test("topics, punctuation and unknown words find nothing", () => {
  assert.deepEqual(["home/sensors", "#", "([", "qzxqzx"].flatMap((query) => search(query)), []);
});

test("questions and unusual words lead to the right section, in the dialog and in the manual's search box", () => {
  const expected = {
    "what is qos": "concepts#qos",
    "256 MB": "limits#maximum-message-size",
    uninstall: "install#uninstall",
    "default password": "dashboard#signing-in",
    "what is a broker": "concepts#broker-and-clients",
  };
  const inManual = {
    ...expected,
    "What's a retained message?": "concepts#retained-messages",
    "topic vs queue": "concepts#topics-and-queues",
    LWT: "concepts#last-will",
    keepalive: "concepts#keep-alive",
    "256MB payload": "limits#maximum-message-size",
    "how much RAM": "limits#memory",
    "start on boot": "install#the-service",
    "remove relais": "install#uninstall",
    "can't connect": "troubleshooting#a-client-cannot-connect",
    "client keeps disconnecting": "troubleshooting#a-client-keeps-disconnecting",
    "connection refused": "troubleshooting#a-client-cannot-connect",
    "rc=5": "troubleshooting#a-client-cannot-connect",
    "connect from another computer": "home#serve-your-home-network",
    "high availability": "clustering",
    acl: "access-rules",
    kubernets: "kubernetes",
    allow_anonymous: "configuration#listeners",
    "ctl users add": "commands#relais-ctl-users-add",
  };

  assertFirst(expected);
  assert.deepEqual(Object.fromEntries(Object.keys(inManual).map((query) => [query, manual.search(query, 1)[0]?.target])), inManual);
});

test("a match in the manual has the sentence that contains the words", () => {
  assert.match(manual.search("256 MB", 1)[0].excerpt, /^To accept larger messages, .* 256 MB/);
  assert.deepEqual(["", " ", "([", "qzxqzx"].flatMap((query) => manual.search(query, 5)), []);
});
