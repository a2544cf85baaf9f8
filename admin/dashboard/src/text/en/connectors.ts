/** Bridges, sources, plugins and the sink form. */
export const connectors = {
  connected: "Connected",
  connecting: "Connecting",
  received: "Received",
  backlogSize: "Backlog size",
  problem: "Current problem",
  once: "A YAML key can appear only once. If the file already has one of these sections, add the new lines to that section.",
  addTo: (section: string) => `Add lines like these to the ${section} section of the configuration file:`,
  skip: "Skip blocked message",
  skipText:
    "Relais retries the message once. If the retry fails, Relais sets the message aside and continues with the next message.",
  skipVerb: "Skip",
  showFailures: "Show recent failures",
  hideFailures: "Hide recent failures",
  noFailures: "No failed messages have been recorded since the last start.",
  bridges: {
    about: "Connections to Mosquitto and other MQTT brokers",
    none: "No bridges yet",
    another: "Add another bridge",
    howTo:
      "A bridge forwards messages to or from another broker, or in both directions. Add lines like these to the configuration file:",
  },
  plugins: {
    about: "JAR files that add authentication sources, policies, interceptors, sinks or sources",
    none: "No plugins yet",
    howTo:
      "Copy the plugin’s JAR file to a directory, set that directory in the configuration file, and restart the node:",
    version: "Version",
    offers: "Provides",
    failures: "Failures",
    timeouts: "Timeouts",
    failing: "Failing",
    inUse: "In use",
    notConfigured: "Not configured",
    builtIn: (names: string) => `Built in: ${names}`,
  },
  sources: {
    about: "Messages that Relais consumes from Kafka, RabbitMQ and Redis",
    none: "No sources yet",
    another: "Add another source",
    howTo:
      "A source reads a Kafka topic, a RabbitMQ queue or a Redis stream, and publishes MQTT messages. Add lines like these to the configuration file:",
  },
  sinkKeys: {
    database: "Database",
    org: "Organization",
    bucket: "Bucket",
    "retention-policy": "Retention policy",
    measurement: "Measurement",
    separator: "Separator",
    schema: "Schema",
    topic: "Topic",
    partition: "Partition",
    exchange: "Exchange",
    queue: "Queue",
    stream: "Stream",
    key: "Key",
    "max-length": "Maximum length",
    "batch-points": "Batch size",
    "batch-time": "Batch interval",
    timeout: "Timeout",
    ca: "CA certificate file",
  },
  sinkHints: {
    "max-length":
      "Optional. Redis keeps about this many entries. Without a limit, the stream grows until a consumer trims it.",
    key: "Optional. Can contain the rule’s named topic levels, such as {site}. Default: the MQTT topic.",
    exchange: "Optional. Default: amq.topic.",
    queue: "Optional. Publishes directly to this queue, instead of using an exchange and a routing key.",
  },
  influx: {
    version: "InfluxDB version",
    selectVersion: "Select a version…",
    versions: { 1: "1.x", 2: "2.x or InfluxDB Cloud", 3: "3.x (Core or Enterprise)" },
    hints: {
      1: {
        database: "Relais creates a missing database if the user has permission.",
        username: "Leave empty if authentication is disabled.",
      },
      2: {
        url: "For InfluxDB Cloud, enter the HTTPS URL of your region.",
        org: "The organization that owns the bucket.",
        bucket: "The bucket must already exist.",
      },
      3: { database: "InfluxDB creates the database on the first write." },
    },
  },
};
