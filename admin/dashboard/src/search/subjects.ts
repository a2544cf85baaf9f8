import type { PageOf } from "../pages";
import type { Text } from "../text";

export type Role = NonNullable<PageOf["role"]>;

/** Parts of a page, and subjects that only the manual covers. Their titles and keywords are in `search.subjects`. */
export const SUBJECTS: Record<keyof Text["search"]["subjects"], { manual: string; path?: string; role?: Role }> = {
  backup: { manual: "backup-and-upgrade#back-up", path: "/settings", role: "administrator" },
  channels: { manual: "notifications#channels", path: "/alarms?tab=channels", role: "administrator" },
  restore: { manual: "backup-and-upgrade#restore" },
  upgrade: { manual: "backup-and-upgrade#upgrade-a-node" },
  tls: { manual: "tls" },
  acme: { manual: "acme" },
  prometheus: { manual: "monitoring#prometheus" },
  grafana: { manual: "grafana#connect-grafana", path: "/history?connect=grafana" },
  logs: { manual: "operations#logs" },
  singleSignOn: { manual: "single-sign-on" },
  forgottenPassword: { manual: "security#a-forgotten-password" },
  firstSignIn: { manual: "dashboard#signing-in" },
  homeAssistant: { manual: "home" },
  mosquitto: { manual: "mosquitto" },
  emqx: { manual: "emqx" },
  install: { manual: "install" },
  service: { manual: "install#the-service" },
  uninstall: { manual: "install#uninstall" },
  proxies: { manual: "proxies" },
  tenants: { manual: "tenants" },
  troubleshooting: { manual: "troubleshooting" },
  persistence: { manual: "guarantees#what-survives-a-crash" },
  limits: { manual: "limits" },
  messageSize: { manual: "limits#maximum-message-size" },
  rateLimits: { manual: "bans-and-rates#rate-limits" },
  security: { manual: "security" },
  systemTopics: { manual: "system-topics" },
  openTelemetry: { manual: "monitoring#opentelemetry" },
  kubernetes: { manual: "kubernetes" },
  loadTests: { manual: "bench" },
  commands: { manual: "commands" },
  contents: { manual: "index" },
};
