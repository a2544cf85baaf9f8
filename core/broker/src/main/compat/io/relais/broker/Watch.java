package io.relais.broker;

import io.relais.broker.access.AddressRange;
import io.relais.broker.released.Conversion;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.trace.Watch]
@Deprecated
public record Watch(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable AddressRange address,
    @Nullable String filter,
    int payloadBytesMax,
    Consumer<TimelineEntry> told) {
  /// Adapts the deprecated callback to the current `TimelineEntry` type. This is a record instead
  /// of a lambda, so that all results of [#successor] are equal. Otherwise, `unwatch` could not
  /// find the registered `Watch` to remove it.
  private record Receiver(Consumer<TimelineEntry> told)
      implements Consumer<io.relais.broker.trace.TimelineEntry> {
    @Override
    public void accept(io.relais.broker.trace.TimelineEntry entry) {
      told.accept(Conversion.to(TimelineEntry.class, entry));
    }
  }

  public static Watch client(
      String clientId, int payloadBytesMax, Consumer<TimelineEntry> receiver) {
    return new Watch(clientId, null, null, null, payloadBytesMax, receiver);
  }

  io.relais.broker.trace.Watch successor() {
    return new io.relais.broker.trace.Watch(
        clientId, username, address, filter, payloadBytesMax, new Receiver(told));
  }
}
