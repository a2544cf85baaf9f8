package io.relais.server.config;

/// The values that `cluster.log.type` had in release ee8dce79.
public enum ServerType {
  KAFKA,
  RABBITMQ,
  REDIS
}
