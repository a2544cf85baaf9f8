package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import org.jspecify.annotations.Nullable;

/// The client that holds an `$exclusive/` filter.
///
/// @param node the node to which the client is connected. Null if the session is persistent, in
///   which case the filter is one of its stored subscriptions
/// @param incarnation identifies the run of that node, and increases with each restart. 0 if `node`
///   is null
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
