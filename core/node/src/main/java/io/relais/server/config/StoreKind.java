package io.relais.server.config;

/// Whether the store keeps its data on disk or only in memory.
public enum StoreKind {
  DISK,
  MEMORY
}
