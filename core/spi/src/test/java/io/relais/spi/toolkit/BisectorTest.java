package io.relais.spi.toolkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import io.relais.spi.toolkit.Bisector.Attempt;
import io.relais.spi.toolkit.Bisector.Fault;
import io.relais.spi.toolkit.Bisector.Outcome;
import io.relais.spi.toolkit.Bisector.Refused;
import io.relais.spi.toolkit.Bisector.Stored;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the [Bisector], which splits a refused request to find the invalid items. It first
/// separates items by *shape*, a key that is equal for similar items. The items in these tests are
/// numbers: even numbers have one shape and odd numbers another.
class BisectorTest {
  private static final Refused BAD = new Refused("bad", Fault.SOME_ITEMS);

  private final List<List<Integer>> requests = new ArrayList<>();
  private final List<Integer> stored = new ArrayList<>();
  private final List<Integer> refused = new ArrayList<>();
  private Bisector<Integer> bisector = withPartsOf(10_000);

  @Test
  void parts_stay_within_the_size_limit_and_a_larger_item_is_sent_alone() throws Exception {
    bisector = new Bisector<>(3, item -> item, _ -> "");

    assertThat(write(5, _ -> Stored.ALL)).isEqualTo(Stored.ALL);
    assertThat(requests).containsExactly(List.of(0, 1, 2), List.of(3), List.of(4));
  }

  @Test
  void an_empty_batch_needs_no_request() throws Exception {
    write(0, _ -> BAD);

    assertThat(requests).isEmpty();
  }

  @Test
  void any_bad_items_are_found_and_the_others_stored_once_whichever_request_fails()
      throws Exception {
    for (long bits = 0; bits < 64; bits++) {
      List<Integer> bad = BitSet.valueOf(new long[] {bits}).stream().boxed().toList();
      for (int failing : numbers(13)) {
        List.of(requests, stored, refused).forEach(List::clear);
        Attempt<Integer> server =
            items -> {
              if (requests.size() == failing) {
                throw new IOException("not now");
              }
              return Collections.disjoint(items, bad) ? Stored.ALL : BAD;
            };
        try {
          write(6, server);
        } catch (IOException _) {
          assertThat(refused).isEmpty();
          write(6, server);
        }

        assertThat(refused).containsExactlyInAnyOrderElementsOf(bad);
        assertThat(stored).hasSize(6 - bad.size()).doesNotHaveDuplicates();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  void the_search_resumes_where_a_rate_limit_interrupted_it(int requestsEachTime) {
    for (long bits = 0; bits < 256; bits++) {
      List.of(requests, stored, refused).forEach(List::clear);
      List<Integer> bad = BitSet.valueOf(new long[] {bits}).stream().boxed().toList();

      int attempts = 1;
      while (!tryWrite(8, requestsEachTime, items -> Collections.disjoint(items, bad))) {
        assertThat(++attempts).as("attempts with %s", bad).isLessThan(30);
      }

      assertThat(refused).containsExactlyInAnyOrderElementsOf(bad);
      assertThat(stored).hasSize(8 - bad.size()).doesNotHaveDuplicates();
    }
  }

  @Test
  void items_refused_before_the_server_was_fixed_are_sent_again() {
    assertThat(tryWrite(8, 7, _ -> false)).isFalse();

    assertThat(tryWrite(8, 100, items -> !items.contains(0))).isTrue();

    assertThat(refused).containsExactly(0);
    assertThat(stored).hasSize(7);
  }

  @Test
  void the_next_attempt_may_have_fewer_items_or_more() {
    assertThat(tryWrite(8, 3, items -> !items.contains(0))).isFalse();
    assertThat(tryWrite(4, 1, items -> !items.contains(0))).isFalse();
    assertThat(stored).allMatch(item -> item < 4);

    assertThat(tryWrite(12, 100, items -> !items.contains(0))).isTrue();

    assertThat(refused).containsExactly(0);
    assertThat(stored).hasSize(11).doesNotHaveDuplicates();
  }

  @Test
  void a_missing_permission_blames_items_only_if_an_empty_request_is_allowed() throws Exception {
    var forbidden = new Refused("403", Fault.PERMISSION);
    assertThatThrownBy(() -> write(8, _ -> forbidden)).hasMessage("403");
    assertThat(requests).containsExactly(numbers(8), List.of());

    write(8, items -> items.contains(3) ? forbidden : items.isEmpty() ? BAD : Stored.ALL);

    assertThat(refused).containsExactly(3);
    assertThat(requests).filteredOn(List::isEmpty).hasSize(2);
  }

  @Test
  void a_bad_item_costs_two_requests_for_each_halving() throws Exception {
    write(1_024, items -> items.contains(700) ? BAD : Stored.ALL);

    assertThat(refused).containsExactly(700);
    assertThat(requests).hasSize(1 + 2 * 10 + 1);
  }

  @Test
  void a_bad_shape_costs_few_requests_and_does_not_affect_other_shapes() throws Exception {
    write(4_000, items -> items.stream().anyMatch(item -> item % 2 == 0) ? BAD : Stored.ALL);

    assertThat(stored).hasSize(2_000);
    assertThat(refused).hasSize(2_000);
    assertThat(requests).hasSizeLessThan(80);
  }

  @Test
  void a_request_that_is_too_large_is_halved_however_often_that_has_failed() throws Exception {
    write(400, items -> items.equals(List.of(399)) ? Stored.ALL : new Refused("large", Fault.SIZE));

    assertThat(stored).containsExactly(399);
    assertThat(refused).hasSize(399);
  }

  @Test
  void a_refusal_of_every_item_is_not_halved() throws Exception {
    write(8, _ -> new Refused("old", Fault.EVERY_ITEM));

    assertThat(requests).hasSize(1);
    assertThat(refused).isEqualTo(numbers(8));
  }

  @Test
  void rejection_counts_add_up_but_never_exceed_the_number_of_items_sent() throws Exception {
    bisector = withPartsOf(3);

    assertThat(write(4, _ -> new Stored(2, "old"))).isEqualTo(new Stored(3, "old"));
    assertThat(refused).isEmpty();
  }

  @Test
  void rejections_before_a_failure_count_once_and_for_their_stream() throws Exception {
    bisector = withPartsOf(2);
    Attempt<Integer> failing =
        items -> {
          if (items.contains(2)) {
            throw new IOException("not now");
          }
          return new Stored(1, "old");
        };
    assertThatThrownBy(() -> write(4, failing)).hasMessage("not now");

    assertThat(bisector.write(2, 1, numbers(1), _ -> Stored.ALL, (_, _) -> {}))
        .isEqualTo(Stored.ALL);
    assertThat(write(4, _ -> Stored.ALL)).isEqualTo(new Stored(1, "old"));
    assertThat(write(4, _ -> Stored.ALL)).isEqualTo(Stored.ALL);
  }

  /// When Relais retries a batch, it reads the points again, so they are new objects. It recognizes
  /// a refused point by object identity, so the bisector must report the new objects.
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void a_resumed_search_reports_the_objects_of_the_retried_batch(int failingRequest)
      throws Exception {
    record Item(int number) {}
    var ofItems = new Bisector<Item>(10, _ -> 1, _ -> "");
    var requestCount = new AtomicInteger();
    Attempt<Item> server =
        items -> {
          if (requestCount.incrementAndGet() == failingRequest) {
            throw new IOException("not now");
          }
          return items.contains(new Item(0)) ? BAD : Stored.ALL;
        };
    List<Item> first = numbers(4).stream().map(Item::new).toList();
    List<Item> retried = numbers(4).stream().map(Item::new).toList();
    List<Item> reported = new ArrayList<>();
    assertThatThrownBy(() -> ofItems.write(1, 4, first, server, (_, _) -> {}))
        .hasMessage("not now");

    ofItems.write(1, 4, retried, server, (item, _) -> reported.add(item));

    assertThat(reported).singleElement().isSameAs(retried.getFirst());
  }

  private static Bisector<Integer> withPartsOf(int items) {
    return new Bisector<>(items, _ -> 1, item -> item % 2);
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /// Writes `count` items to a server that fails after `requestsMax` requests.
  ///
  /// @return false if the server failed before the write was complete
  private boolean tryWrite(int count, int requestsMax, Predicate<List<Integer>> isGood) {
    int last = requests.size() + requestsMax;
    Attempt<Integer> server =
        items -> {
          if (requests.size() > last) {
            throw new IOException("not now");
          }
          return isGood.test(items) ? Stored.ALL : BAD;
        };
    return catchIOException(() -> write(count, server)) == null;
  }

  private Stored write(int count, Attempt<Integer> server)
      throws IOException, InterruptedException {
    Attempt<Integer> watched =
        items -> {
          requests.add(items);
          Outcome outcome = server.send(items);
          if (outcome instanceof Stored) {
            stored.addAll(items);
          }
          return outcome;
        };
    return bisector.write(1, count, numbers(count), watched, (item, _) -> refused.add(item));
  }
}
