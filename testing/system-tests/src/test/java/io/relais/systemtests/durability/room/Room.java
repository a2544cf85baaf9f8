package io.relais.systemtests.durability.room;

import java.util.List;

/// What limits the messages that the node can store.
enum Room {
  SMALL_STORE,
  SMALL_STORE_IN_MEMORY,
  SMALL_DISK;

  List<String> settings() {
    return switch (this) {
      case SMALL_STORE -> List.of("limits.store-bytes=2MiB");
      case SMALL_STORE_IN_MEMORY -> List.of("limits.store-bytes=2MiB", "store=memory");
      case SMALL_DISK -> List.of("limits.disk-reserve-bytes=16MiB");
    };
  }

  /// The size of the largest message.
  int payloadBytes() {
    return this == SMALL_DISK ? 120_000 : 16_000;
  }
}
