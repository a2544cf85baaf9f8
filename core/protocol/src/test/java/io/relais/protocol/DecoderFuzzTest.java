package io.relais.protocol;

import java.util.List;

/// Runs the fuzz target [DecoderFuzz], with the sample packets of [PacketVectors] as seeds.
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
