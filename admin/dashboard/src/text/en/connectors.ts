/** Bridges and sources. */
export const connectors = {
  connected: "Connected",
  connecting: "Connecting",
  received: "Received",
  once: "A key can occur only once. If the file already has one of these sections, add the new lines to it.",
  addTo: (section: string) => `Add lines like these to the section ${section} of the configuration file:`,
  skip: "Skip the waiting message",
  skipText: "Relais tries the message once more. If that fails, it drops the message and goes on with the next.",
  skipVerb: "Skip",
  showFailures: "Show the last failures",
  hideFailures: "Hide the last failures",
  noFailures: "No message was kept since the last start.",
  bridges: {
    about: "Connections to Mosquitto and other MQTT brokers",
    none: "There are no bridges yet",
    another: "Add another bridge",
    howTo:
      "A bridge shares topics with another broker, in one direction or in both. Add lines like these to the configuration file:",
  },
  plugins: {
    about: "Jars that add users, policies, interceptors, sinks or sources",
    none: "There are no plugins yet",
    howTo: "Put the jar of a plugin into a folder, name that folder in the configuration file, and restart the node:",
    version: "Version",
    offers: "Offers",
    failures: "Failures",
    timeouts: "Timeouts",
    failing: "Failing",
    inUse: "In use",
    notConfigured: "Not configured",
    builtIn: (names: string) => `Built in: ${names}`,
  },
  sources: {
    about: "What Relais reads from Kafka, RabbitMQ and Redis",
    none: "There are no sources yet",
    another: "Add another source",
    howTo:
      "A source reads a Kafka topic, a RabbitMQ queue or a Redis stream, and publishes MQTT messages. Add lines like these to the configuration file:",
  },
};
