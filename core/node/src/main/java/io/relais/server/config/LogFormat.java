package io.relais.server.config;

/// How the log writes an event. Either way, it begins on a new line.
public enum LogFormat {
  TEXT,
  JSON
}
