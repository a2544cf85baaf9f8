package io.relais.server.config;

/// What happens to a filter of which a client may read only a part.
public enum WideFilters {
  REFUSE,
  NARROW
}
