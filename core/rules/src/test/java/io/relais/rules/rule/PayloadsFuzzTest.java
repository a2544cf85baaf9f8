package io.relais.rules.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.FuzzTarget;
import io.relais.spi.Point;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Fuzzes payload parsing. Each input is a payload in any format that needs no third-party library.
/// Several data rules read the payload, and the resulting data points must meet the guarantees that
/// [Point] gives to the sinks.
class PayloadsFuzzTest implements FuzzTarget {
  /// 2026-01-01T00:00:00Z.
  private static final long ARRIVAL_NANOS = 1_767_225_600_000_000_000L;

  private final List<PointReader> readers =
      List.of(
          reader(Format.NESTED_JSON),
          reader(Format.PAIRS),
          reader(Format.CSV),
          reader(Format.SENML),
          reader(Format.SPARKPLUG),
          new PointReader(Rule.of("air", "plant/{site}/#")),
          reader("plant/{site}/{field}", List.of(), null),
          reader(
              "plant/+/+",
              List.of(new Rule.Mapping("t", "hum", 1e300, -1)),
              TimeUnit.MILLISECONDS));

  private static PointReader reader(
      String filter, List<Rule.Mapping> fields, @Nullable TimeUnit unit) {
    return new PointReader(
        new Rule("air", filter, List.of(), null, fields, true, "ts", unit, List.of()));
  }

  private static PointReader reader(Format format) {
    var layout =
        new Layout(format, null, null, "r", null, null, List.of("id"), List.of(), null, null);
    var whole = new Rule.Mapping("t", "t", 1, 0, Rule.Type.INTEGER, Map.of());
    return new PointReader(
        new Rule(
            "air",
            "#",
            List.of(),
            null,
            List.of(whole),
            true,
            null,
            null,
            List.of(),
            layout,
            null,
            null,
            null,
            List.of(),
            null));
  }

  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        "t=1.234,5 kWh; id: 7",
        "1;2,5\n3;nan",
        "a=1<<50000* >>b",
        "{\"id\":1,\"r\":\"[{\\\"t\\\":nan}]\"}",
        "[{\"bn\":\"a\",\"bt\":1e9,\"n\":\"t\",\"v\":1,\"s\":1e300,\"t\":-5}]",
        "\u0012\u0007\n\u0001t \u0003P\u0001\u0018\u0001",
        "+021.5e-1",
        "-Infinity",
        "\u00EF\u00BB\u00BFtrue",
        "caf\u00C3\u00A9 \u00F0\u009F\u0098\u0080",
        "{\"t\":21.5,\"ts\":1767225600,\"a\":{\"b\":[true,null,\"007\",\"1.5\",\"\\ud800\\u0000\"]}}",
        "[{\"t\":1,\"ts\":\"2025-12-31 23:00:00.5+01:00\"},{\"t\":2,\"ts\":1767225600000.5}]",
        "{\"t\":1e999999999999,\"u\":1,\"ts\":\"0.<<20*0>>17672256e30\"}",
        "{\"t\":1,\"ts\":\"+999999999-12-31T23:59:59Z\"}",
        "{\"t\":<<399*9>>,\"u\":1,\"ts\":1e-999999999}",
        "<<50000*[>>",
        "<<99*{\"a\":>>1<<99*}>>",
        "[<<5001*{\"t\":1,\"ts\":1e9},>>{}]",
        "# note\nair,site=a\\ b,x= t=21.5,n=3i,on=T,s=\"a \\\"b\\\"\" 1767225600000000000\r\nb u=1u,ts=1e9",
        "<<5000*air,a=b t=1 1767225600\n>>air",
        "air<<5000*,a=b>> <<5000*t=1,>>s=\"<<5000*\\\\>>\"");
  }

  @Override
  public void parse(byte[] input) {
    for (PointReader reader : readers) {
      for (Point point : points(reader, input)) {
        require(point.timeNanos() >= 946_684_799_000_000_000L, point);
        require(point.timeNanos() - ARRIVAL_NANOS <= TimeUnit.HOURS.toNanos(25), point);
        require(!point.fields().isEmpty() && point.fields().size() <= Rule.FIELDS_MAX, point);
        point
            .tags()
            .forEach(
                (name, value) ->
                    require(Rule.isName(name) && isText(value) && !value.isEmpty(), point));
        for (Point.Field field : point.fields()) {
          require(Rule.isName(field.name()) && Double.isFinite(field.number()), point);
          require(field.text() == null || isText(field.text()), point);
        }
      }
    }
  }

  private static List<Point> points(PointReader reader, byte[] payload) {
    try {
      return reader.read("plant/lyon/m1", payload, ARRIVAL_NANOS);
    } catch (Unreadable refused) {
      return List.of();
    }
  }

  private static boolean isText(String text) {
    return text.indexOf('\0') < 0 && text.equals(new String(text.getBytes(UTF_8), UTF_8));
  }

  private static void require(boolean condition, Point point) {
    if (!condition) {
      throw new AssertionError("A sink cannot store " + point);
    }
  }
}
