package io.relais.cluster.peer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// Gives the simulation the real encoding of a [Presence].
public final class PresenceOnWire {
  private PresenceOnWire() {}

  /// Returns a presence as another node would read it from the network. Its
  /// [Presence#clockAheadMillis] comes from the real clock.
  public static Presence received(Presence sent) throws IOException {
    var bytes = new ByteArrayOutputStream(256);
    sent.write(new DataOutputStream(bytes));
    return Presence.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
  }
}
