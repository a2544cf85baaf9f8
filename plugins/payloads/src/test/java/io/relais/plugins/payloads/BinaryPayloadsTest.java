package io.relais.plugins.payloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoded;
import io.relais.rules.rule.Decoder;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/// The payloads come from the npm packages cbor-x 1.6.9, @msgpack/msgpack 3.1.3, protobufjs 8.8.1
/// and sparkplug-payload 1.0.3.
class BinaryPayloadsTest {
  static final Libraries LIBRARIES = new PayloadSettings(Duration.ofSeconds(10));
  static final String CBOR =
      "uQAJZHRlbXD7wCkAAAAAAABhbjkBK2NiaWcbACAAAAAAAAFib2v1ZG5hbWViw6lkbm9uZfZkbGlzdIIBuQABYWECY3Jhd0IBAmJhdMEaaaQqQA==";
  static final String MSGPACK =
      "iaR0ZW1wy8ApAAAAAAAAoW7R/tSjYmlnzwAgAAAAAAABom9rw6RuYW1losOppG5vbmXApGxpc3SSAYGhYQKjcmF3xAIBAqJhdNb/aaQqQA==";
  static final String PROTOBUF =
      "DWZmqkEQ9P//////////ARj///////////8BIAEqAggJMgICAzoMCgFhEQAAAAAAAOA/QgYIwNSQzQZaAzAwNw==";
  static final String SPARKPLUG =
      "CICUlMrKMxIMCgJpOCABUP3///8PEhIKA2k2NCAEWPz//////////wESCgoBZiAJZWZmqkESCQoBcyAMegIxMhIHCgFiIAtwARIKCgRub25lIAo4ARIgCgVtb3RvciATkgEUEg0KA3JwbSACUPn///8PIgFNKAA=";
  static final String PROTO =
      """
      syntax = "proto3";
      package acme;
      import "google/protobuf/timestamp.proto";
      message Reading {
        enum Mode { IDLE = 0; RUN = 1; }
        message Motor { sint32 speed = 1; }
        float temp = 1; int32 level = 2; uint64 total = 3; Mode mode = 4; Motor motor = 5;
        repeated sint32 wave = 6; map<string, double> more = 7; google.protobuf.Timestamp at = 8;
        bool alarm = 9; optional double absent = 10; oneof one { string note = 11; fixed32 code = 12; }
      }
      """;

  private static String json(Decoder decoder, String topic, String base64) throws Unreadable {
    Decoded decoded =
        decoder.decodeForDisplay(
            Arrival.now(topic, Base64.getDecoder().decode(base64), null, _ -> ""));
    return decoded == null ? "unchanged" : Trees.json(decoded.tree()).replace('"', '\'');
  }

  @Test
  void self_describing_formats_are_detected_but_never_in_a_text_payload() throws Unreadable {
    var decoder = new Decoder(Format.AUTO, LIBRARIES);
    String both =
        "{'temp':-12.5,'n':-300,'big':9007199254740993,'ok':true,'name':'é','none':null,'list':[1,{'a':2}],'raw':'AQI=','at':";

    assertThat(json(decoder, "t", CBOR)).isEqualTo(both + "1772366400}");
    assertThat(json(decoder, "t", MSGPACK)).isEqualTo(both + "'2026-03-01T12:00:00Z'}");
    assertThat(json(decoder, "spBv1.0/g/NBIRTH/e", SPARKPLUG))
        .isEqualTo(
            "{'timestamp':1772366400000,'metrics':{'i8':-3,'i64':-4,'f':21.3,'s':'12','b':true,'none':null,'motor.rpm':-7}}");
    assertThat(json(decoder, "spBv1.0/STATE/host", "MQ==")).isEqualTo("unchanged");
  }

  @Test
  void protobuf_fills_in_defaults_for_fields_that_were_not_sent() throws Unreadable {
    var decoder = new Decoder("", Layout.of(Format.AUTO, PROTO, null), LIBRARIES);

    assertThat(json(decoder, "t", PROTOBUF))
        .contains(
            "'temp':21.3",
            "'level':-12",
            "'total':18446744073709551615",
            "'mode':'RUN'",
            "'motor':{'speed':-5}",
            "'wave':[1,-2]",
            "'more':{'a':0.5}",
            "'at':'2026-03-01T12:00:00Z'",
            "'alarm':false",
            "'note':'007'")
        .doesNotContain("absent", "code");
    assertThatThrownBy(() -> json(decoder, "t", PROTOBUF.substring(0, 4)))
        .isInstanceOf(Unreadable.class);
  }

  @Test
  void a_protobuf_edition_decides_which_missing_fields_are_0_and_a_struct_reads_like_json()
      throws Unreadable {
    String proto =
        """
        edition = "2023";
        import "google/protobuf/struct.proto";
        option features.enum_type = CLOSED;
        message M {
          reserved gone, too;
          google.protobuf.Struct more = 1;
          int32 absent = 2 [default = 5];
          int32 zero = 3 [features.field_presence = IMPLICIT];
        }
        """;
    byte[] payload =
        HexFormat.of().parseHex("0a16" + "0a0b0a01611206" + "32040a022001" + "0a070a016212020800");

    assertThat(Trees.json(LIBRARIES.protobuf(proto, null).parse(payload)))
        .isEqualTo("{\"more\":{\"a\":[true],\"b\":null},\"zero\":0}");
  }
}
