package io.relais.cluster.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// Lets the simulation use the real wire encoding of a [Presence], the status that a node reports
/// to other nodes.
public final class PresenceOnWire {
  private PresenceOnWire() {}

  /// Encodes and decodes a node's status, as if it had been sent over the network. In the result,
  /// [Presence#clockAheadMillis] comes from the real clock, not the simulated one.
  public static Presence received(Presence sent) throws IOException {
    var bytes = new ByteArrayOutputStream(256);
    sent.write(new DataOutputStream(bytes));
    return Presence.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
  }
}
