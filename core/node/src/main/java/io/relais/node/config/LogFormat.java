package io.relais.node.config;

/// The format of log events. In both formats, each event begins on a new line.
public enum LogFormat {
  TEXT,
  JSON
}
