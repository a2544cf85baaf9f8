package io.relais.systemtests.durability.room;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Where messages wait. Each destination has its own topics, and is away while the test fills it.
enum Destination {
  SESSION("to/session/#"),
  NAMED_QUEUE("$queue/jobs/to/named_queue/#"),
  SHARED_GROUP("$share/workers/to/shared_group/#"),
  BRIDGE(null),
  SINK(null),
  WEBHOOK(null),
  /// A session that gets a few messages while another destination is full.
  SMALL("to/small/#"),
  /// A session that gets some messages of all destinations, and returns only at the end.
  ABANDONED("to/+/" + Destination.ALSO_ABANDONED);

  static final String ALSO_ABANDONED = "also";

  /// The subscription, or null if the destination is not an MQTT client of the node.
  final @Nullable String filter;

  Destination(@Nullable String filter) {
    this.filter = filter;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT);
  }
}
