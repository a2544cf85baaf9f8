package io.relais.protocol;

import java.util.List;

/// Runs [DecoderFuzz]. Its seeds are the rows of the table of packets.
class DecoderFuzzTest implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    return PacketVectors.all().stream()
        .map(row -> DecoderFuzz.input(row.version(), row.sender(), row.bytes()))
        .toList();
  }

  @Override
  public void parse(byte[] input) {
    DecoderFuzz.fuzzerTestOneInput(input);
  }
}
