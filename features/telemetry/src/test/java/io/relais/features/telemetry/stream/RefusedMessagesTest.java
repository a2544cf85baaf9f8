package io.relais.features.telemetry.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.limit.MessageLimits;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.connectors.message.Packing;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.formats.protobuf.Birth;
import io.relais.rules.RuleErrors;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.Rule;
import io.relais.runtime.ManualClock;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import io.relais.storage.Command;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.SetAsideList;
import io.relais.storage.StoreLimits;
import io.relais.storage.StreamState;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests [RefusedMessages] through a [Follower], with a sink that bisects like the built-in ones.
/// Each point has one number, and the server refuses negative numbers unless a test says otherwise.
class RefusedMessagesTest {
  private final ManualClock clock = new ManualClock();
  private final Store store =
      Store.ofSingleNode(
          "n",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final Lane lane = store.lane(Runnable::run);
  private final List<Integer> accepted = new ArrayList<>();
  private final List<Batch> batches = new ArrayList<>();
  private final RuleErrors errors = new RuleErrors();
  private Follower follower;
  private Predicate<Point> refuses = point -> number(point) < 0;
  private boolean isOnDuty = true;
  private boolean isDown;
  private String ruleWithoutTable = "";
  private Sink server = new Server();

  private class Server implements Sink {
    private final Bisector<Point> bisector = Bisector.ofPoints(1 << 20);

    @Override
    public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
      batches.add(batch);
      if (batch.measurement().equals(ruleWithoutTable)) {
        throw new IOException("no table");
      }
      Bisector.writePoints(bisector, batch, this::insert, rejections);
    }

    private Bisector.Outcome insert(List<Point> points) throws IOException {
      if (isDown) {
        throw new IOException("down");
      }
      if (points.stream().anyMatch(refuses)) {
        return new Bisector.Refused("no partition", Bisector.Fault.SOME_ITEMS);
      }
      points.forEach(point -> accepted.add(number(point)));
      return Bisector.Stored.ALL;
    }
  }

  /// Commits its offset with each batch, as a plugin's sink can.
  private final class ServerWithOffset extends Server {
    long offset;
    boolean losesResponse;

    @Override
    public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
      super.write(batch, rejections);
      offset = batch.nextOffset();
      if (losesResponse) {
        losesResponse = false;
        throw new IOException("no response");
      }
    }

    @Override
    public long offset(String measurement, long stream) {
      return measurement.equals("r") ? offset : 0;
    }
  }

  RefusedMessagesTest() {
    var noEffects =
        (Effects)
            Proxy.newProxyInstance(
                Effects.class.getClassLoader(), new Class<?>[] {Effects.class}, (_, _, _) -> true);
    store.start(StoreLimits.defaults(), noEffects);
    submit(
        new Command.WantStreams(
            "",
            List.of(
                new Command.WantedStream("r", 1, "+", List.of("s")),
                new Command.WantedStream("q", 2, "q/+", List.of("s")))));
    follower = newFollower();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Follower newFollower() {
    var task = new Follower.Task("s", "s", 5_000, Duration.ofSeconds(1), () -> isOnDuty);
    var created = new Follower(task, server, store, clock);
    created.setRules(rules("{device}"));
    return created;
  }

  private List<ActiveRule> rules(String filter) {
    return List.of(rule("r", filter), rule("q", "q/{device}"));
  }

  private ActiveRule rule(String name, String filter) {
    return active(Rule.of(name, filter, "s"));
  }

  private ActiveRule active(Rule rule) {
    return new ActiveRule(
        rule,
        errors,
        new NoLibraries(),
        new MessageLimits(1_000, MessageLimits.PAYLOAD_SETTING, 200, false),
        List.of(),
        Map.of(),
        new SeriesKeyCache(0));
  }

  private static int number(Point point) {
    return (int) point.fields().getFirst().number();
  }

  private void submit(Command command) {
    var outcome = new CompletableFuture<Outcome>();
    lane.submit(command, outcome::complete);
    lane.flush();
    outcome.join();
  }

  private void publish(String topic, IntStream numbers) {
    numbers.forEach(number -> publish(topic, "" + number));
  }

  private void publish(String topic, String payload) {
    var message = Message.of(topic, payload.getBytes(UTF_8), 1, false);
    submit(new Command.Append(message, null, 0, 0, List.of(), clock.millis()));
  }

  private void runTwoMinutes() throws InterruptedException {
    for (int i = 0; i < 1_200; i++) {
      follower.step();
      clock.advance(Duration.ofMillis(100));
    }
  }

  private SetAsideList list() {
    return store.setAside().get("sink/s");
  }

  private StreamState.Position position() {
    submit(new Command.RetrySetAside("sink/none", 0, 0)); // waits for the earlier commands
    return requireNonNull(requireNonNull(store.streams().get("r")).followers().get("s"));
  }

  @Test
  void messages_that_one_accepted_message_has_overtaken_arrive_after_the_repair() throws Exception {
    publish("a", IntStream.range(-3_000, 0));
    runTwoMinutes();
    assertThat(list().messages()).as("everything is refused, so they wait").isZero();
    publish("b", "1");
    runTwoMinutes();
    assertThat(list().messages()).isEqualTo(3_000);
    assertThat(list().reason()).isEqualTo("no partition");
    assertThat(follower.problem()).isNull();

    follower = newFollower();
    refuses = _ -> false;
    runTwoMinutes();

    assertThat(accepted).hasSize(3_001).doesNotHaveDuplicates();
    assertThat(list().messages()).isZero();
    assertThat(position().written()).isEqualTo(3_001);
    assertThat(batches.getLast().isSetAside()).isTrue();
    assertThat(batches.getLast().nextOffset()).as("never moves back").isEqualTo(3_001);
  }

  @Test
  void valid_points_that_the_bisector_has_refused_with_invalid_ones_arrive() throws Exception {
    publish("b", "1");
    publish("a", IntStream.range(2, 1_000).map(n -> n > 500 && n % 2 == 0 ? n : -n));

    follower.step();
    assertThat(accepted).hasSizeLessThan(250);
    for (int i = 0; i < 10; i++) {
      runTwoMinutes();
    }

    assertThat(accepted).hasSize(250).doesNotHaveDuplicates();
    assertThat(list().messages()).isEqualTo(749);
  }

  @Test
  void only_the_refused_points_of_a_message_are_repeated_and_keep_their_ids() throws Exception {
    publish("a", "m,k=x v=1\nm,k=y v=-2\nm,k=z v=-3");
    runTwoMinutes();
    refuses = point -> number(point) == -3;
    runTwoMinutes();
    assertThat(accepted).containsExactly(1, -2);

    refuses = _ -> false;
    runTwoMinutes();

    assertThat(accepted).containsExactly(1, -2, -3);
    assertThat(Packing.POINT.pack(batches.getLast()))
        .map(record -> record.id())
        .containsExactly("1-0-2");
    assertThat(position().written()).isEqualTo(3);
  }

  @Test
  void a_corrected_rule_applies_and_a_missing_rule_keeps_the_messages() throws Exception {
    refuses = point -> number(point) < 0 && !point.tags().containsKey("site");
    publish("a", IntStream.of(-1, 1));
    runTwoMinutes();
    follower.setRules(List.of());
    runTwoMinutes();
    assertThat(list().reason())
        .isEqualTo("The rule r does not send to this sink. Earlier: no partition");

    follower.setRules(rules("{site}"));
    runTwoMinutes();

    assertThat(accepted).containsExactly(1, -1);
  }

  @Test
  void the_reason_does_not_quote_a_payload_that_a_changed_rule_cannot_read() throws Exception {
    publish("a", "{\"v\":-1,\"w\":\"private\"}");
    publish("a", "1");
    runTwoMinutes();

    var timed =
        new Rule("r", "{device}", List.of("s"), null, List.of(), false, "w", null, List.of());
    follower.setRules(List.of(active(timed)));
    runTwoMinutes();

    assertThat(list().reason())
        .isEqualTo("The rule cannot read it (invalid-time). Earlier: no partition");
  }

  @Test
  void a_sparkplug_message_is_read_with_the_birth_that_preceded_it() throws Exception {
    follower.setRules(rules("spBv1.0/g/NDATA/e"));
    refuses = point -> number(point) == 5;
    keepBirth("rpm");
    for (String value : List.of("05", "06")) {
      byte[] ofAlias7 = HexFormat.of().parseHex("1204100750" + value);
      submit(new Command.AddToStream(1, Message.of("spBv1.0/g/NDATA/e", ofAlias7, 0, false)));
    }
    runTwoMinutes();

    keepBirth("bar");
    refuses = _ -> false;
    runTwoMinutes();

    assertThat(accepted).containsExactly(6, 5);
    assertThat(batches.getLast().points().getFirst().fields().getFirst().name()).endsWith("rpm");
  }

  /// @param metric the name of three letters that gets the alias 7
  private void keepBirth(String metric) {
    String hex = "12090a03%s10072003".formatted(HexFormat.of().formatHex(metric.getBytes(UTF_8)));
    byte[] payload = HexFormat.of().parseHex(hex);
    Message certificate = Message.of("$certificate", payload, 0, false);
    submit(new Command.KeepBirth("spBv1.0/g/NBIRTH/e", Birth.summary(payload), certificate));
  }

  @Test
  void only_the_node_on_duty_retries_and_not_during_an_outage() throws Exception {
    publish("a", IntStream.of(-1, 1));
    runTwoMinutes();
    isDown = true;
    publish("a", "2");
    batches.clear();
    runTwoMinutes();
    assertThat(batches).isNotEmpty().noneMatch(Batch::isSetAside);

    isOnDuty = false;
    batches.clear();
    runTwoMinutes();

    assertThat(batches).isEmpty();
    assertThat(list().reason()).isEqualTo("no partition");
  }

  /// Sets aside messages that belong to the two rules in turn.
  private void setAsideInTurn(int pairs) throws InterruptedException {
    for (int i = 0; i < pairs; i++) {
      publish("a", IntStream.of(-1, 1));
      publish("q/a", IntStream.of(-2, 2));
      clock.advance(Duration.ofSeconds(1));
      follower.step();
    }
    runTwoMinutes();
    assertThat(list().messages()).isEqualTo(2L * pairs);
    accepted.clear();
    batches.clear();
  }

  @Test
  void the_messages_of_several_rules_arrive_in_a_few_batches() throws Exception {
    setAsideInTurn(200);

    refuses = _ -> false;
    runTwoMinutes();

    assertThat(accepted).hasSize(400);
    assertThat(batches).hasSizeLessThan(20);
    assertThat(position().written()).isEqualTo(400);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_rule_that_fails_neither_holds_up_another_nor_loses_its_reasons(boolean hasNewMessage)
      throws Exception {
    setAsideInTurn(5);
    ruleWithoutTable = "q";
    if (hasNewMessage) {
      publish("q/a", "3");
    }

    refuses = _ -> false;
    for (int i = 0; i < 10; i++) {
      runTwoMinutes();
    }

    assertThat(accepted).containsExactly(-1, -1, -1, -1, -1);
    assertThat(list().messages()).isEqualTo(5);
    assertThat(list().reason()).isEqualTo("no partition");
  }

  @Test
  void a_message_that_fills_a_sample_does_not_hide_the_next_one() throws Exception {
    publish("a", IntStream.range(0, 10).mapToObj("m,k=%d v=-1"::formatted).collect(joining("\n")));
    publish("a", IntStream.of(-2, 1));
    runTwoMinutes();

    refuses = point -> number(point) == -1;
    runTwoMinutes();
    runTwoMinutes();

    assertThat(accepted).containsExactly(1, -2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_offset_that_a_sink_stores_does_not_skip_a_refused_message(boolean restarts)
      throws Exception {
    var withOffset = new ServerWithOffset();
    server = withOffset;
    follower = newFollower();
    withOffset.losesResponse = true;
    publish("a", IntStream.of(1, -1, 2));
    follower.step();
    assertThat(withOffset.offset).isEqualTo(3);

    if (restarts) {
      follower = newFollower();
    }
    runTwoMinutes();
    assertThat(list().messages()).isOne();

    withOffset.losesResponse = true;
    publish("a", "3");
    runTwoMinutes();
    assertThat(accepted).as("the offset counts again").containsOnlyOnce(3);
  }

  /// Leaves the messages -2 and 3 waiting behind a full list of twelve messages.
  private void fillList() throws InterruptedException {
    for (int i = 0; i < 12; i++) {
      publish("a", "{\"v\":-1}" + " ".repeat(100_000));
      publish("a", "1");
      runTwoMinutes();
    }
    submit(new Command.SetLimits(StoreLimits.defaults().withTotalBytes(list().bytes() + 100_000)));
    publish("a", IntStream.of(-2, 2));
    runTwoMinutes();
    publish("a", "3");
    runTwoMinutes();
    assertThat(follower.problem()).contains("no room for more", "no partition");
    assertThat(follower.failures.skipObstacle()).isEqualTo(follower.problem());
    assertThat(position().offset()).isEqualTo(24);
  }

  @Test
  void a_full_list_holds_up_the_sink_and_loses_nothing() throws Exception {
    fillList();

    submit(new Command.DiscardSetAside("sink/s", 0, 12));
    runTwoMinutes();

    assertThat(follower.problem()).isNull();
    assertThat(accepted).endsWith(2, 3).containsOnlyOnce(2);
    assertThat(list().messages()).isEqualTo(2);
  }

  @Test
  void a_message_that_cannot_be_set_aside_arrives_after_the_repair() throws Exception {
    fillList();

    refuses = point -> number(point) == -1;
    runTwoMinutes();

    assertThat(accepted).endsWith(2, -2, 3).containsOnlyOnce(2, -2);
    assertThat(follower.problem()).isNull();
    assertThat(position().written()).isEqualTo(15);
    assertThat(list().messages()).isEqualTo(12);
  }
}
