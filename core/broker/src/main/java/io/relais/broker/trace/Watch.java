package io.relais.broker.trace;

import io.relais.broker.access.AddressRange;
import java.net.SocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Asks for all packets of some clients, connected or not, or for what happens to messages on some
/// topics. One of the first four parameters selects them.
///
/// @param filter the topics
/// @param payloadBytesMax how much of each payload to record; 0: nothing
/// @param told gets the entries, on the loops, so it must not wait. Payloads may be longer than
///   requested
public record Watch(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable AddressRange address,
    @Nullable String filter,
    int payloadBytesMax,
    Consumer<TimelineEntry> told) {

  boolean isOf(String otherId, @Nullable String otherName, SocketAddress from) {
    return otherId.equals(clientId)
        || username != null && username.equals(otherName)
        || address != null && address.contains(from);
  }

  public static Watch client(
      String clientId, int payloadBytesMax, Consumer<TimelineEntry> listener) {
    return new Watch(clientId, null, null, null, payloadBytesMax, listener);
  }
}
