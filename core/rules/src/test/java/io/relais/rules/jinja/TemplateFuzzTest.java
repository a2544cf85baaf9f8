package io.relais.rules.jinja;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.FuzzTarget;
import io.relais.rules.rule.TemplateInput;
import io.relais.rules.rule.Unreadable;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/// Fuzzes templates. Each input is a template, optionally followed by ` => ` and a payload.
class TemplateFuzzTest implements FuzzTarget {
  @Override
  public List<byte[]> seeds() throws IOException {
    return Stream.concat(
            TemplateTest.lines().stream().map(line -> line.substring(0, line.lastIndexOf(" => "))),
            Stream.of(
                "{{<<4000*(>>}}",
                "{{<<8000*->>1}}",
                "{{1<<4000*+1>>}}",
                "{{<<2000*not >>1}}",
                "<<1000*{%if 1%}>>",
                "{{value|replace('a',value)}} => <<9000*a>>"))
        .map(seed -> seed.getBytes(UTF_8))
        .toList();
  }

  @Override
  public void parse(byte[] input) {
    String[] parts = new String(input, UTF_8).split(" => ", 2);
    try {
      assertThat(
              TemplateInput.of(parts[parts.length - 1].getBytes(UTF_8), 0)
                  .render(new Template(parts[0]))
                  .length())
          .isLessThanOrEqualTo(1_000_000);
    } catch (TemplateException | Unreadable e) {
      assertThat(e.getMessage()).isNotBlank();
    }
  }
}
