package io.relais.plugins.payloads;

import io.relais.protocol.FuzzTarget;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoder;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/// Fuzzes the binary formats. Each input is a payload that is decoded in every format.
class BinaryFuzzTest implements FuzzTarget {
  private final List<Decoder> decoders =
      Stream.of(
              Layout.of(Format.CBOR, null, null),
              Layout.of(Format.MSGPACK, null, null),
              Layout.of(Format.SPARKPLUG, null, null),
              Layout.of(Format.PROTOBUF, BinaryPayloadsTest.PROTO, null),
              Layout.of(Format.PROTOBUF, "message A { repeated A a = 1; }", "A"))
          .map(layout -> new Decoder("", layout, BinaryPayloadsTest.LIBRARIES))
          .toList();

  @Override
  public List<byte[]> seeds() {
    return Stream.concat(
            Stream.of(
                    BinaryPayloadsTest.CBOR,
                    BinaryPayloadsTest.MSGPACK,
                    BinaryPayloadsTest.PROTOBUF,
                    BinaryPayloadsTest.SPARKPLUG)
                .map(Base64.getDecoder()::decode),
            FuzzTarget.texts(
                "<<50000*\u0081>>",
                "<<50000*\u0091>>",
                "<<50000*\u00C6>>",
                "\u00DB\u007F<<3*\u00FF>>",
                "Z\u007F<<3*\u00FF>>",
                "<<50000*\n\0>>")
                .stream())
        .toList();
  }

  @Override
  public void parse(byte[] input) {
    for (Decoder decoder : decoders) {
      if (jsonOrError(decoder, input).isEmpty()) {
        throw new AssertionError("Neither JSON nor a cause");
      }
    }
  }

  private static String jsonOrError(Decoder decoder, byte[] input) {
    try {
      return Trees.json(
          decoder.decode(Arrival.now("spBv1.0/g/NDATA/e", input, null, _ -> "")).tree());
    } catch (Unreadable refused) {
      return refused.getMessage();
    }
  }
}
