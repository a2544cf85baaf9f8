package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import io.relais.storage.tools.StoreCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that the total size of the data that clients leave in the store is limited, both on the
/// heap and in the tables.
class HeldBytesTest {
  private static final long NOW = 1_000;

  private final HeapTables tables = new HeapTables();
  private final RecordedEffects effects = new RecordedEffects();
  private State state = State.open(tables, effects, restored -> {});

  @Test
  void wills_count_as_stored_bytes_and_a_will_that_does_not_fit_is_refused() {
    Command.StoredWill will = will(10_000);
    int willBytes = will.message().bytes();
    limit(2L * willBytes, 100, 1 << 20);
    long first = epoch(claim("a", true, will));
    long heapWithOneWill = state.sizes().heapBytes();
    claim("b", false, will);

    Outcome third = claim("c", true, will);
    Outcome again = claim("a", true, will);
    Outcome without = claim("d", true, null);

    assertThat(third).isInstanceOf(Outcome.Refused.class);
    assertThat(state.hasSession("c")).isFalse();
    assertThat(again).isInstanceOf(Outcome.Claimed.class);
    assertThat(without).isInstanceOf(Outcome.Claimed.class);
    assertThat(state.sizes().bytes()).isEqualTo(2L * willBytes);
    assertThat(heapWithOneWill).isLessThan(1_000);

    apply(new Command.LeaveSession("a", epoch(again), Command.Parting.GOODBYE, -1, 0));
    assertThat(first).isPositive();
    assertThat(state.sizes().bytes()).isEqualTo(willBytes);
    assertThat(claim("c", true, will)).isInstanceOf(Outcome.Claimed.class);
  }

  @Test
  void a_store_that_is_full_of_messages_has_room_for_small_wills() {
    limit(100_000, 100, 1 << 20);
    byte[] payload = new byte[99_800];
    apply(new Command.Append(Message.of("full", payload, 1, true), null, 0, 0, List.of()));

    assertThat(apply(retained("more"))).isInstanceOf(Outcome.Refused.class);
    assertThat(claim("a", true, will(100))).isInstanceOf(Outcome.Claimed.class);
  }

  @Test
  void a_will_is_published_after_a_restart_and_leaves_no_data_behind() {
    long epoch = epoch(claim("a", true, will(100)));
    state = State.open(tables, effects, restored -> {});
    apply(new Command.LeaveSession("a", epoch, Command.Parting.LOST, -1, 0));

    assertThat(effects.published).extracting(Message::topic).containsExactly("gone");
    assertThat(state.sizes().bytes()).isZero();
    assertThat(StoreCheck.check(tables).damages()).isEmpty();
  }

  @Test
  void the_session_limit_refuses_new_persistent_sessions_but_existing_ones_can_resume() {
    limit(1 << 20, 2, 1 << 20);
    claim("a", true, null);
    claim("b", true, null);

    assertThat(claim("c", true, null))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> {
              assertThat(refused.reason()).isEqualTo(ReasonCode.QUOTA_EXCEEDED);
              assertThat(refused.why()).contains("limits.sessions");
            });
    assertThat(claim("a", true, null)).isInstanceOf(Outcome.Claimed.class);
    assertThat(claim("d", false, will(1))).isInstanceOf(Outcome.Claimed.class);
    apply(new Command.EndSession("b"));
    assertThat(claim("c", true, null)).isInstanceOf(Outcome.Claimed.class);
  }

  @Test
  void long_client_ids_and_filters_count_against_the_heap_limit_for_all_sessions()
      throws MalformedPacket {
    limit(1 << 30, 1_000, 1 << 20);
    int sessions = 0;
    while (claim(sessions + "x".repeat(50_000), true, null) instanceof Outcome.Claimed) {
      sessions++;
    }
    String last = (sessions - 1) + "x".repeat(50_000);
    long epoch = epoch(claim(last, true, null));
    int subscriptions = 0;
    while (subscribe(last, epoch, "a/".repeat(50) + subscriptions) == ReasonCode.GRANTED_QOS_1) {
      subscriptions++;
    }

    assertThat(sessions).isBetween(1, 10);
    assertThat(subscriptions).isBetween(1, 100);
    assertThat(state.sizes().heapBytes()).isBetween(1L << 19, 1L << 20);
    String existingFilter = "a/".repeat(50) + 0;
    assertThat(subscribe(last, epoch, existingFilter)).isEqualTo(ReasonCode.GRANTED_QOS_1);
    assertThat(subscribe(last, epoch, "b/" + existingFilter)).isEqualTo(ReasonCode.QUOTA_EXCEEDED);

    for (String client : List.copyOf(state.clientIds())) {
      apply(new Command.EndSession(client));
    }
    assertThat(state.sizes().heapBytes()).isZero();
  }

  @Test
  void documents_are_limited_per_collection_and_users_are_limited_in_total() {
    limit(1 << 30, 10, 1 << 20);
    String text = "x".repeat(10_000);
    int documents = 0;
    while (apply(document("keys", "k" + documents, text)) instanceof Outcome.Found) {
      documents++;
    }
    int users = 0;
    while (apply(new Command.PutUser("u" + users, text)) instanceof Outcome.Found) {
      users++;
    }

    assertThat(documents).isBetween(1, 10);
    assertThat(users).isBetween(1, 30);
    assertThat(state.documents().bytes("keys")).isLessThanOrEqualTo(1 << 16);
    assertThat(apply(document("accounts", "admin", text))).isInstanceOf(Outcome.Found.class);
    assertThat(apply(document("keys", "k0", text))).isEqualTo(new Outcome.Found(true));
    assertThat(apply(new Command.ChangeUser("u0", null, text + text, null)))
        .isInstanceOf(Outcome.Refused.class);

    state = State.open(tables, effects, restored -> {});
    limit(1 << 30, 10, 1 << 20);
    assertThat(apply(document("keys", "more", text))).isInstanceOf(Outcome.Refused.class);
    apply(new Command.DropDocument("keys", "k0"));
    apply(new Command.DropUser("u0"));
    assertThat(apply(document("keys", "more", text))).isInstanceOf(Outcome.Found.class);
    assertThat(apply(new Command.PutUser("more", text))).isInstanceOf(Outcome.Found.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void which_queue_loses_messages_in_a_full_store_does_not_depend_on_past_subscribers(int others)
      throws MalformedPacket {
    for (int i = 0; i < others; i++) {
      subscribe("other" + i, epoch(claim("other" + i, true, null)), "t");
    }
    // "p" and "a" are chosen because their order in a hash map depends on the map's capacity, which
    // the past subscribers have increased.
    for (String client : List.of("p", "a")) {
      long epoch = epoch(claim(client, true, null));
      subscribe(client, epoch, "t");
      subscribe(client, epoch, client);
      for (int i = 0; i < 3; i++) {
        append(client);
      }
    }
    for (int i = 0; i < others; i++) {
      apply(new Command.EndSession("other" + i));
    }
    limit(state.sizes().bytes(), 1_000, 1 << 20);

    append("t");

    assertThat(effects.dropped).singleElement().asString().startsWith("a a=");
  }

  private void append(String topic) {
    apply(new Command.Append(Message.of(topic, new byte[1_000], 1, false), null, 0, 0, List.of()));
  }

  private static Command document(String collection, String id, String text) {
    return new Command.PutDocument(collection, id, false, text);
  }

  private void limit(long totalBytes, int sessions, long heapBytes) {
    apply(
        new Command.SetLimits(
            new StoreLimits(100, 1 << 20, false, 10, 10, totalBytes, sessions, heapBytes)));
  }

  private Outcome apply(Command command) {
    Outcome outcome = state.apply(command, NOW);
    state.commit(NOW);
    return outcome;
  }

  private Outcome claim(String clientId, boolean persistent, Command.@Nullable StoredWill will) {
    return apply(
        new Command.Claim(clientId, "n", 1, !persistent, persistent, persistent ? 60 : 0, 2, will));
  }

  private static long epoch(Outcome claimed) {
    return ((Outcome.Claimed) claimed).epoch();
  }

  private ReasonCode subscribe(String clientId, long epoch, String filter) throws MalformedPacket {
    var subscription =
        new StoredSubscription(SubscriptionFilter.parse(filter), 1, false, false, 2, 0);
    Outcome outcome = apply(new Command.Subscribe(clientId, epoch, List.of(subscription)));
    return ((Outcome.Subscribed) outcome).reasons().getFirst();
  }

  private static Command retained(String topic) {
    return new Command.Append(Message.of(topic, new byte[1_000], 1, true), null, 0, 0, List.of());
  }

  private static Command.StoredWill will(int bytes) {
    return new Command.StoredWill(Message.of("gone", new byte[bytes], 1, false), 0, -1);
  }

  @Test
  void a_document_is_replaced_only_if_it_has_not_changed() {
    apply(document("keys", "k", "old"));
    var replace = new Command.ReplaceDocument("keys", "k", "old", "new");

    assertThat(apply(replace)).isEqualTo(new Outcome.Found(true));
    assertThat(apply(replace)).isEqualTo(new Outcome.Found(false));
    assertThat(apply(new Command.ReplaceDocument("keys", "gone", "old", "new")))
        .isEqualTo(new Outcome.Found(false));
  }
}
