package io.relais.features.influxql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.FuzzTarget;
import io.relais.rules.history.QueryException;
import java.util.List;

class InfluxQlFuzzTest implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        "SELECT non_negative_derivative(mean(\"a b\"::field), 1s) * -8.5 AS x, *::tag FROM relais.\"autogen\"./m\\/+/, b"
            + " WHERE (s::tag =~ /(?i)^([a-c]{2}|\\pL){1,3}$/ OR v % 2 <> $p) AND time >= '2024-01-01' - 1h30m",
        "select percentile(v, 95) from a..b where t = 'it\\'s' and time < now() group by time(1d, -2h), *, /r/"
            + " fill(linear) order by time desc limit 5 offset 1 slimit 2 soffset 1 tz('Europe/Paris') -- note",
        "SHOW DATABASES; SHOW RETENTION POLICIES ON relais; /* note */ SHOW FIELD KEYS FROM a",
        "SHOW MEASUREMENTS WITH MEASUREMENT =~ /a/ WHERE a = true; SHOW TAG VALUES WITH KEY IN (a, b)",
        "SELECT <<9000*(>>",
        "SELECT <<9000*v+>>",
        "SELECT v FROM a WHERE <<5000*a=1 OR >>a=2",
        "SELECT v FROM /<<9000*a?>>/",
        "SELECT v FROM /<<90*(>>a<<90*){9}>>/");
  }

  @Override
  public void parse(byte[] input) {
    try {
      for (Statement statement : StatementParserTest.parse(new String(input, UTF_8))) {
        if (statement instanceof Statement.Select select) {
          var _ = WhereClause.of(select.condition(), new TimeLiterals(0, select.zone()));
        }
      }
    } catch (QueryException e) {
      assertThat(e.getMessage()).isNotBlank();
    }
  }
}
