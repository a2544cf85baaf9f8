package io.relais.spi.toolkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The items in these tests are letters. The server responds to each item according to a script:
/// `+` means stored, `-` means refused, and `!` means no response.
class ReceiptsTest {
  private final Receipts<String> receipts = new Receipts<>(item -> item);
  private final List<String> refused = new ArrayList<>();

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "all are stored, +++, abc, ''",
    "all are refused, ---, abc, abc",
    "a refusal is confirmed once, -+--, abca, ac",
    "a permission is mended halfway, --+++, abcab, ''",
    "the only refusal is withdrawn, -+++, abca, ''",
    "only the first refusal is withdrawn, --++-, abcab, b"
  })
  void each_item_is_stored_or_refused(String description, String script, String sent, String bad)
      throws Exception {
    assertThat(write(1, "abc", script)).as(description).isEqualTo(sent);
    assertThat(String.join("", refused)).isEqualTo(bad);
  }

  @ParameterizedTest
  @CsvSource({"!, abc", "+!, bc", "-+!, ac", "+-+!, b"})
  void after_a_failure_all_but_the_stored_items_are_resent(String script, String again)
      throws Exception {
    fail(1, "abc", script);

    assertThat(write(1, "abc", "+++")).isEqualTo(again);
    assertThat(refused).isEmpty();
  }

  @Test
  void a_growing_batch_completes_even_if_each_attempt_stores_only_one_item() throws Exception {
    fail(1, "ab", "+!");
    fail(1, "abc", "+!");

    assertThat(write(1, "abcd", "++")).isEqualTo("cd");
  }

  @Test
  void receipts_are_kept_until_shorter_batches_have_covered_the_failed_batch() throws Exception {
    fail(1, "abcd", "+++!");

    assertThat(write(1, "ab", "")).isEmpty();
    assertThat(write(1, "cd", "+")).isEqualTo("d");
    assertThat(write(1, "cd", "++")).isEqualTo("cd");
  }

  @Test
  void receipts_of_items_that_left_the_backlog_are_forgotten() throws Exception {
    fail(1, "ab", "+!");
    fail(1, "bc", "+!");

    assertThat(write(1, "abc", "++")).isEqualTo("ac");
  }

  @Test
  void each_stream_has_its_own_receipts() throws Exception {
    fail(1, "ab", "+!");

    assertThat(write(2, "ab", "++")).isEqualTo("ab");
    assertThat(write(1, "ab", "+")).isEqualTo("b");
  }

  @Test
  void an_interrupted_attempt_leaves_no_refusal_behind() throws Exception {
    Receipts.Sender<String> interrupted =
        _ -> {
          receipts.onRefused("a", "no");
          throw new InterruptedException();
        };
    assertThatThrownBy(
            () -> receipts.write(1, 1, List.of("a"), interrupted, (item, _) -> refused.add(item)))
        .isInstanceOf(InterruptedException.class);

    assertThat(write(1, "a", "+")).isEqualTo("a");
    assertThat(refused).isEmpty();
  }

  @Test
  void a_refusal_reason_is_truncated_to_one_short_line() throws Exception {
    receipts.write(
        1,
        1,
        List.of("a"),
        _ -> receipts.onRefused("a", "no\r\n" + "x".repeat(999)),
        (_, reason) -> refused.add(reason));

    assertThat(refused).containsExactly("no " + "x".repeat(296) + "...");
  }

  private void fail(long stream, String items, String script) {
    assertThatThrownBy(() -> write(stream, items, script)).hasMessage("no answer");
  }

  /// Writes the items to a server that follows `script`, and returns the items that the server
  /// stored or refused, in order.
  private String write(long stream, String items, String script) throws Exception {
    var sent = new StringBuilder();
    Receipts.Sender<String> server =
        batch -> {
          assertThat(batch).isNotEmpty();
          for (String item : batch) {
            switch (script.charAt(sent.length())) {
              case '+' -> receipts.onStored(item);
              case '-' -> receipts.onRefused(item, "no");
              default -> throw new IOException("no answer");
            }
            sent.append(item);
          }
        };
    long nextOffset = items.charAt(items.length() - 1) + 1L;
    receipts.write(
        stream, nextOffset, List.of(items.split("")), server, (item, _) -> refused.add(item));
    return sent.toString();
  }
}
