package io.relais.systemtests.home;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rules.jinja.Template;
import io.relais.rules.jinja.TemplateException;
import io.relais.rules.rule.TemplateInput;
import io.relais.rules.rule.Unreadable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the output of Relais templates with Python's Jinja2. Use `-Drelais.templates=FILE` to
/// test other templates, such as those of a device firmware.
@Tag("servers")
class JinjaTest {
  private static final long NOW_MILLIS = 1_772_366_400_000L;

  /// A script that runs Jinja2 with the filters described in the Home Assistant manual. It prints
  /// `!` for a template that fails.
  private static final String PYTHON =
      """
      import json, math, sys, jinja2
      from datetime import datetime, timedelta, timezone
      NO = object()
      def tried(work, default):
          try:
              return work()
          except (ValueError, TypeError, KeyError):
              if default is NO:
                  raise
              return default
      def whole(v, default=NO, base=10):
          found = jinja2.filters.do_int(v, None, base)
          return tried(lambda: found + 0, default)
      def rounded(v, precision=0, method='', default=NO):
          f = 10.0 ** precision
          ways = dict(ceil=lambda x: math.ceil(x * f) / f, half=lambda x: round(x * 2) / 2)
          way = ways.get(method, lambda x: round(x, precision))
          return tried(lambda: (float if precision else int)(way(float(v))), default)
      iso = lambda v: datetime.fromtimestamp(v, timezone.utc).isoformat()
      FLAGS = {'1': True, 'true': True, 'on': True, '0': False, 'false': False, 'off': False}
      own = dict(
          float=lambda v, default=NO: tried(lambda: float(v), default), int=whole, round=rounded,
          is_number=lambda v: tried(lambda: math.isfinite(float(v)), False),
          is_defined=lambda v: v + 0 if isinstance(v, jinja2.Undefined) else v,
          bool=lambda v: bool(v) if isinstance(v, (int, float)) else FLAGS[v.lower()],
          iif=lambda v, a=True, b=False: a if v else b, multiply=lambda v, by: float(v) * by,
          bitwise_and=lambda a, b: a & b, from_json=json.loads,
          to_json=lambda v: json.dumps(v, separators=(',', ':'), ensure_ascii=False),
          as_timestamp=datetime.timestamp, timestamp_utc=iso, timestamp_local=iso)
      engine = jinja2.Environment(optimized=False, extensions=['jinja2.ext.loopcontrols'])
      engine.filters.update(own)
      engine.globals.update(own, min=min, max=max, timedelta=timedelta,
                            now=lambda: datetime.fromtimestamp(1772366400, timezone.utc))
      for line in sys.stdin:
          template, payload = line.rstrip('\\n').split(' => ')[:2]
          values = tried(lambda: dict(value_json=json.loads(payload)), {})
          try:
              print(engine.from_string(template).render(values, value=payload).strip())
          except Exception:
              print('!')
      """;

  @Test
  void predefined_and_random_templates_render_as_in_jinja2(@TempDir Path folder) throws Exception {
    Path written =
        Path.of(
            System.getProperty(
                "relais.templates", "../../core/rules/src/test/resources/templates.txt"));
    var random = new Random(Long.getLong("relais.seed", 1));
    List<String> lines =
        Stream.concat(
                Files.readAllLines(written).stream()
                    .takeWhile(line -> !line.startsWith("# Only"))
                    .filter(line -> !line.startsWith("#")),
                Stream.generate(
                        () ->
                            "{{ "
                                + expression(random, 3)
                                + " }} => {\"a\": 21.55, \"b\": -3, \"c\": true, \"d\": null}")
                    .limit(2_000))
            .toList();

    Process python =
        new ProcessBuilder("/usr/bin/python3", "-X", "utf8", "-W", "ignore", "-c", PYTHON)
            .redirectInput(Files.write(folder.resolve("lines"), lines).toFile())
            .redirectErrorStream(true)
            .start();
    List<String> expected =
        new String(python.getInputStream().readAllBytes(), UTF_8).lines().toList();

    assertThat(python.waitFor()).as("python3-jinja2 says %s", expected.getLast()).isZero();
    assertThat(
            IntStream.range(0, lines.size())
                .filter(i -> !ours(lines.get(i)).equals(expected.get(i)))
                .mapToObj(
                    i ->
                        "%n%s: %s, not %s"
                            .formatted(lines.get(i), ours(lines.get(i)), expected.get(i))))
        .isEmpty();
  }

  private static String ours(String line) {
    String[] parts = line.split(" => ", 3);
    try {
      return TemplateInput.of(parts[1].getBytes(UTF_8), NOW_MILLIS)
          .renderStrictly(new Template(parts[0]));
    } catch (TemplateException | Unreadable _) {
      return "!";
    }
  }

  private static String expression(Random random, int depth) {
    String[] forms =
        (depth == 0
                ? "0;1;7;255;0.1;2.5;true;value_json.a;value_json.b;value_json.c;value_json.d;value_json.e"
                : "@ + @;@ - @;@ * @;@ / @;@ // @;@ % @;-@;(@);@ < @;@ == @;@ >= @;@ and @;@ or @;(not @);(@ if @ else @);(@ in [@, 1]);(@ is number);(@ is defined);@ | int(0);@ | float;(@) | round(1);@ | round;@ | abs;@ | default(2)")
            .split(";", -1);
    return Pattern.compile("@")
        .matcher(forms[random.nextInt(forms.length)])
        .replaceAll(_ -> expression(random, random.nextInt(depth)));
  }
}
