package io.relais.broker.trace;

import io.relais.broker.access.AddressRange;
import java.net.SocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A request to trace either all packets of certain clients, whether or not they are connected now,
/// or what happens to the messages on certain topics. One of the first four parameters selects the
/// clients or topics.
///
/// @param filter a filter for the topics to trace
/// @param payloadBytesMax how many bytes of each payload to record, or 0 for none
/// @param told receives each traced packet or event. It is called on event loops, so it must not
///   block. Payloads may be longer than requested
public record Watch(
    @Nullable String clientId,
    @Nullable String username,
    @Nullable AddressRange address,
    @Nullable String filter,
    int payloadBytesMax,
    Consumer<TimelineEntry> told) {

  boolean matches(String otherId, @Nullable String otherName, SocketAddress from) {
    return otherId.equals(clientId)
        || username != null && username.equals(otherName)
        || address != null && address.contains(from);
  }

  public static Watch client(
      String clientId, int payloadBytesMax, Consumer<TimelineEntry> listener) {
    return new Watch(clientId, null, null, null, payloadBytesMax, listener);
  }
}
