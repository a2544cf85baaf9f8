package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import org.jspecify.annotations.Nullable;

/// The client that holds an exclusive filter.
///
/// @param node the node that a transient session is connected to; null: the session is persistent,
///   and the filter is one of its subscriptions
/// @param incarnation of that node; 0 without a node
public record ExclusiveHolder(String clientId, @Nullable String node, long incarnation) {

  public void write(ByteWriter to) {
    to.sized(clientId).u1(node == null ? 0 : 1);
    if (node != null) {
      to.sized(node).variable(incarnation);
    }
  }

  public static ExclusiveHolder read(ByteReader from) {
    String clientId = from.string();
    return from.u1() == 0
        ? new ExclusiveHolder(clientId, null, 0)
        : new ExclusiveHolder(clientId, from.string(), from.variable());
  }
}
