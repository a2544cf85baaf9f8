package io.relais.node.config;

/// What happens if a client subscribes to a filter that includes topics it may not read.
public enum WideFilters {
  REFUSE,
  NARROW
}
