package io.relais.features.telemetry.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.FuzzTarget;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Fuzzes the line protocol of `/write`. Accepted lines are stored as text and parsed again, which
/// must give the same points.
class LinesFuzzTest implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        "m,a=b,c=d f=1.5,i=-2i,u=3u,b=true,s=\"x \\\" y\" 1700000000000\n# comment\r\nm f=1e3",
        "a\\ b\\,c,k\\==v\\  f\\\"=\"line\nbreak\\\\\",time=1   -5  \r\n\0m\tf=.5",
        "m <<9000*v=1,>>v=2",
        "m<<9000*,a=b>> v=1",
        "m v=\"<<900000*\\>>",
        "m v=<<90000*9>> <<90000*9>>",
        "<<20000*m v=1\n>>");
  }

  @Override
  public void parse(byte[] input) throws IOException, Unreadable {
    for (long unitNanos : List.of(1L, 1_000_000L)) {
      var keys = new SeriesKeyCache(1 << 17);
      var scanner = new LineScanner(new ByteArrayInputStream(input));
      var parser = new LineParser(keys, unitNanos, 7);
      var entry = new WrittenLines(Integer.MAX_VALUE);
      List<Point> accepted = new ArrayList<>();
      while (scanner.next()) {
        try {
          Point point = scanner.isComment() ? null : parser.parse(scanner);
          if (point != null && LineParser.problem(point) == null) {
            entry.add(scanner, parser, point.timeNanos());
            accepted.add(point);
          }
        } catch (InvalidLineException e) {
          assertThat(e.getMessage()).isNotBlank();
        }
      }
      assertThat(WrittenLines.read(entry.take(), keys)).isEqualTo(accepted);
    }
  }
}
