package io.relais.plugins.rabbitmq;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OffsetCheckTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing has changed                   |     |     | 99  | false | 100
          new messages wait                     | 100 | 100 | 99  | false | 100
          the clock of Relais is always behind  |     | 40  | 99  | false | 100
          a new stream has the same messages    | 0   | 0   | 99  | false | 0
          the newest messages were lost         | 90  | 90  | 99  | true  | 90
          a longer new stream, clock set back   |     | 0   | 99  | true  | 0
          a shorter new stream, clock set back  |     | 0   |     | true  | 0
          the same messages, clock set back     |     | 0   | 99  | false | 0
          the clock was set back a little       | 50  | 0   | 99  | true  | 0
          other messages, and no time fits      |     |     | 99  | true  | 0
          a shorter stream, and no time fits    |     |     |     | true  | 0
          """)
  void a_source_that_has_read_100_messages_continues_at_the_first_that_may_be_unread(
      String situation,
      @Nullable Long byAge,
      @Nullable Long byDate,
      @Nullable Long byOffset,
      boolean isOther,
      long unread) {
    var findings =
        new OffsetCheck.Findings(0, orNone(byAge), orNone(byDate), orNone(byOffset), isOther);

    assertThat(findings.unread(100)).as(situation).isEqualTo(unread);
  }

  @Test
  void messages_that_the_retention_has_deleted_do_not_make_a_stream_new() {
    assertThat(new OffsetCheck.Findings(500, 500, 500, 500, true).unread(100)).isEqualTo(100);
  }

  private static long orNone(@Nullable Long offset) {
    return requireNonNullElse(offset, OffsetCheck.NONE);
  }
}
