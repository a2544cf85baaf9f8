package io.relais.server.log;

import io.relais.node.config.LogLevel;
import io.relais.node.config.LogLevelsConfiguration;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parts of Relais that can have their own log level. A logger belongs to the first component
/// that lists one of its enclosing packages, so a subpackage must come before its parent package.
enum Component {
  LISTENERS("broker.listener", "plugins.psk"),
  ACCESS("broker.access"),
  WEBHOOKS("features.webhooks"),
  MQTT("broker"),
  CLUSTER("cluster", "plugins.raft"),
  TELEMETRY("rules", "features.telemetry", "plugins.history", "plugins.http", "plugins.sql"),
  CONNECTORS(
      "connectors",
      "features.connectors",
      "plugins.bridge",
      "plugins.kafka",
      "plugins.rabbitmq",
      "plugins.redis",
      "plugins.ldap"),
  ADMIN("admin", "rest", "features");

  private final String packages;

  Component(String... packages) {
    this.packages = String.join(" ", packages);
  }

  Stream<String> loggers() {
    return Stream.of(packages.split(" ")).map(name -> "io.relais." + name);
  }

  static String of(String logger) {
    return Stream.of(values())
        .filter(component -> component.loggers().anyMatch(name -> logger.startsWith(name + ".")))
        .map(component -> component.name().toLowerCase(Locale.ROOT))
        .findFirst()
        .orElse("node");
  }

  @Nullable LogLevel level(LogLevelsConfiguration levels) {
    return switch (this) {
      case LISTENERS -> levels.listeners();
      case ACCESS -> levels.access();
      case WEBHOOKS -> levels.webhooks();
      case MQTT -> levels.mqtt();
      case CLUSTER -> levels.cluster();
      case TELEMETRY -> levels.telemetry();
      case CONNECTORS -> levels.connectors();
      case ADMIN -> levels.admin();
    };
  }
}
