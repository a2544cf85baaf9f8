package io.relais.broker.forwarding;

import io.relais.broker.routing.Handover;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.stream.Stream;

/// Encodes a [Handover] as a prefix of a message in a [Frame#MESSAGES] frame.
final class Handovers {
  /// Stands where the filter of a shared subscription would, which always begins with `$`.
  static final String MARKER = "+";

  private Handovers() {}

  static void write(ByteWriter to, Handover handover) {
    to.sized(MARKER).u1(handover.cause().ordinal()).variable(handover.refusedBy().size());
    handover.refusedBy().forEach(to::sized);
  }

  /// Reads what follows the [#MARKER].
  static Handover read(ByteReader from) {
    Handover.Cause cause = Handover.Cause.values()[from.u1()];
    int count = from.variableInt();
    return new Handover(cause, Stream.generate(from::string).limit(count).toList());
  }
}
