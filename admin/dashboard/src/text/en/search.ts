/** The search dialog and the links to the manual. */
export const search = {
  manual: "Manual",
  help: "Help",
  helpTitle: "Open the manual for this page in a new tab",
  setting: "Setting",
  hint: "Pages, settings, manual, devices, clients, topics…",
  incomplete: "Some settings or sections of the manual could not be searched.",
  // Keywords are separated by ", ", most important first. The English keywords apply in every language.
  keywords: {
    overview: "dashboard, home, health, status, message rate, throughput, first steps, getting started, CPU, memory",
    boards: "boards, tiles, cards, Lovelace, wall tablet, kiosk, widgets",
    devices:
      "devices, Zigbee2MQTT, Zigbee, Tasmota, ESPHome, Homie, discovery, entities, sensors, rooms, battery, sample home, rename a device, remove a device",
    history: "history, charts, graphs, time series, recorder, SQL, query, CSV, export, statistics",
    alarms: "alarms, alerts, thresholds, warnings, notifications, mute, acknowledge",
    learn: "tutorial, lessons, QoS, last will, LWT, wildcards, beginner",
    connect: "broker address, mosquitto_pub, mosquitto_sub, Python, Paho, ESP32, Arduino, Node-RED, add a device",
    nodes:
      "cluster, nodes, leader, quorum, Raft, replication, high availability, failover, drain, rebalance, version, uptime",
    clients: "clients, connections, sessions, client ID, disconnect, kick, online, offline, IP address",
    topics: "topics, topic tree, messages, payloads, MQTT Explorer, browse, listen",
    subscriptions: "subscriptions, subscribers, shared subscriptions, topic filters, routes",
    topicMetrics: "topic metrics, topic statistics, counters, traffic",
    websocket: "WebSocket, publish, subscribe, test client, send a message, MQTTX",
    retained: "retain, retained, retainer, clear retained messages, stored messages",
    delayed: "delayed publish, scheduled messages, timer",
    queues: "queues, streams, replay, message queue, dead letters, jobs",
    rules: "rule engine, data rules, telemetry, record, transform, republish, JSON, Protobuf, Sparkplug, flows",
    sinks:
      "InfluxDB, Influx, Kafka, PostgreSQL, Postgres, TimescaleDB, MySQL, MariaDB, database, RabbitMQ, AMQP, Redis, sinks, connectors, data integration, Telegraf, set aside, dead letter",
    sources: "sources, consumer, ingest, ingress, Kafka, RabbitMQ, AMQP, Redis",
    bridges: "bridge, remote broker, AWS IoT, Azure, HiveMQ Cloud, forward, federation, set aside, dead letter",
    webhooks: "webhooks, HTTP, callbacks, hooks, events, set aside, dead letter",
    users:
      "password, users, credentials, username, passwd, password file, mosquitto_passwd, MQTT login, groups, add a user",
    authentication:
      "auth, authn, authentication, LDAP, JWT, JWKS, Active Directory, SCRAM, anonymous, login, tokens, MySQL",
    authorization:
      "ACL, authorization, authorisation, authz, access rules, permissions, access control, acl_file, allow, deny, Dynamic Security",
    bans: "bans, banned clients, blacklist, blocklist, block, flapping",
    explain: "explain, missing message, who receives, routing, diagnose",
    traces: "traces, log trace, debug, packets, capture, Wireshark",
    slow: "slow subscriptions, latency, lag, backpressure, inflight",
    drops: "dropped, lost messages, discarded, queue full, expired",
    listeners:
      "port, TLS, SSL, certificate, listeners, MQTTS, TCP, WebSocket, WS, WSS, bind, 1883, 8883, 8083, network",
    configuration:
      "config, configuration, options, relais.yaml, mosquitto.conf, YAML, limits, reload, environment variables",
    rewrite: "rewrite, topic mapping, remap, rename topics",
    plugins: "plugins, extensions, add-ons, modules, jar",
    accounts: "accounts, administrators, roles, dashboard users, RBAC, password, reset a password",
    keys: "API keys, tokens, access token, bearer, scopes",
    audit: "audit, audit trail, who changed, activity",
    reference: "API, REST, OpenAPI, Swagger, endpoints, curl",
    settings:
      "settings, preferences, language, theme, dark mode, change password, password, profile, about, licence, license",
  },
  subjects: {
    backup: { title: "Backup", keywords: "backup, back up, snapshot, download a backup" },
    channels: {
      title: "Notification channels",
      keywords: "notifications, notify, Telegram, ntfy, email, SMTP, Slack, Discord, push",
    },
    restore: { title: "Restore a backup", keywords: "restore, recover, disaster recovery" },
    upgrade: { title: "Upgrade Relais", keywords: "upgrade, update, new version, rolling upgrade, downgrade" },
    tls: {
      title: "Set up TLS",
      keywords: "TLS, SSL, certificate, mTLS, X.509, CA, cafile, certfile, HTTPS, encryption",
    },
    acme: { title: "Certificates from Let’s Encrypt", keywords: "ACME, Let’s Encrypt, certbot, certificate" },
    prometheus: { title: "Prometheus metrics", keywords: "Prometheus, metrics, monitoring, exporter, scrape, Grafana" },
    grafana: { title: "Connect Grafana", keywords: "Grafana, data source, InfluxQL" },
    logs: { title: "Logs", keywords: "log, logging, log file, log level, journalctl, syslog" },
    singleSignOn: { title: "Single sign-on", keywords: "SSO, OIDC, OpenID Connect, OAuth, Keycloak, Authentik" },
    forgottenPassword: { title: "Reset a forgotten password", keywords: "forgot password, lost password, locked out" },
    firstSignIn: { title: "Signing in", keywords: "default password, first password, admin password" },
    homeAssistant: { title: "Relais at home", keywords: "Home Assistant, HA, HASS, smart home, LAN" },
    mosquitto: { title: "Moving from Mosquitto", keywords: "Mosquitto, migrate, migration" },
    emqx: { title: "Moving from EMQX", keywords: "EMQX, migrate, migration" },
    install: {
      title: "Install Relais",
      keywords: "install, installation, Docker, Compose, systemd, Debian, Raspberry Pi",
    },
    service: {
      title: "Run Relais as a service",
      keywords: "start on boot, start at boot, autostart, systemctl, daemon",
    },
    uninstall: { title: "Uninstall Relais", keywords: "uninstall, remove Relais, purge" },
    proxies: {
      title: "Proxies and load balancers",
      keywords: "proxy, reverse proxy, load balancer, nginx, HAProxy, PROXY protocol",
    },
    tenants: { title: "Tenants", keywords: "multi-tenancy, namespaces, mount point" },
    troubleshooting: {
      title: "Troubleshooting",
      keywords: "cannot connect, connection refused, not authorized, error, problem",
    },
    persistence: { title: "Persistence", keywords: "persistent sessions, durability, crash, autosave" },
    limits: {
      title: "Limits",
      keywords: "quota, max_queued_messages, max_inflight_messages",
    },
    messageSize: {
      title: "Maximum message size",
      keywords: "256 MB, payload size, message too large, packet too large, message_size_limit, max_packet_size",
    },
    rateLimits: { title: "Rate limits", keywords: "throttle, limiter" },
    security: { title: "Security", keywords: "hardening, checklist" },
    systemTopics: { title: "System topics", keywords: "$SYS, client events" },
    openTelemetry: { title: "OpenTelemetry", keywords: "OTel, OTLP" },
    kubernetes: { title: "Kubernetes", keywords: "K8s, Helm" },
    loadTests: { title: "Load tests", keywords: "benchmark, bench, stress test" },
    commands: { title: "Commands", keywords: "CLI, command line, relais ctl, terminal" },
    contents: { title: "Manual", keywords: "help, docs, documentation, guide" },
  },
};
