package io.relais.broker.listener;

import io.netty.buffer.Unpooled;
import io.relais.protocol.FuzzTarget;
import java.util.List;

/// Each input is the first TLS record that a client sends.
class HelloFuzzTest implements FuzzTarget {
  private static final String UP_TO_EXTENSIONS = "\26\3\1\0\64\1\0\0\60\3\3<<32*r>>\0\0\2\23\1\1\0";

  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        "\26",
        UP_TO_EXTENSIONS,
        UP_TO_EXTENSIONS + "\0\5\0\1\0\1\2",
        UP_TO_EXTENSIONS + "<<40000*\0>>");
  }

  @Override
  public void parse(byte[] input) {
    var _ = HelloRecord.length(Unpooled.wrappedBuffer(input));
    var _ = HelloRecord.suitsBoringSsl(input);
  }
}
