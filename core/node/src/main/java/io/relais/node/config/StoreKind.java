package io.relais.node.config;

/// Whether the store keeps its data on disk or only in memory.
public enum StoreKind {
  DISK,
  MEMORY
}
