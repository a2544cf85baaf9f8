package io.relais.broker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.count.Counter;
import io.relais.broker.forwarding.RefusedEntry;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Handover;
import io.relais.broker.routing.RemoteMembers;
import io.relais.broker.routing.RemoteSubscriber;
import io.relais.broker.routing.Subscription;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.Records;
import io.relais.storage.StoredSubscription;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The node under test is `n1`.
class RefusedEntriesTest {
  private static final SubscriptionFilter GROUP = Records.filter("$share/g/t");

  private final OneLoop node = new OneLoop();
  private final RefusedEntries refused =
      new RefusedEntries(node.tree, node.state.durable(), node.remote);

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void an_entry_that_all_members_refuse_counts_as_dropped_if_it_still_existed(boolean existed)
      throws MalformedPacket {
    refuse(deniedMember("a"));

    node.lane.answer(new Outcome.SharedRemoved(List.of(existed)));

    assertThat(node.count(Counter.DROPPED_NOT_AUTHORIZED)).isEqualTo(existed ? 1 : 0);
  }

  @Test
  void an_entry_waits_for_an_offline_member_although_another_has_subscribed_twice()
      throws MalformedPacket {
    Subscription member = deniedMember("a");
    storeMember("offline");

    refuse(member, member);

    assertThat(node.lane.commands()).isEmpty();
  }

  @Test
  void the_first_node_asks_the_next_one() throws MalformedPacket {
    Peer next = peer("n2");
    Peer last = peer("n3");

    refuse(deniedMember("a"));

    assertThat(next.frames).containsExactly(refusedBy("n1").toFrame());
    assertThat(last.frames).isEmpty();
    assertThat(node.lane.commands()).isEmpty();
  }

  @Test
  void the_last_node_drops_an_entry_only_when_the_first_one_has_asked() throws MalformedPacket {
    Peer first = peer("n0");
    storeMember("elsewhere");

    refuse(deniedMember("a"));

    assertThat(node.lane.commands()).isEmpty();

    refused.onRefusedElsewhere(node.loop, refusedBy("n0"));

    assertThat(node.lane.commands()).singleElement().isInstanceOf(Command.RemoveShared.class);
    assertThat(first.frames).isEmpty();
  }

  @Test
  void an_entry_stays_if_this_node_has_no_members_left_or_one_that_may_read_it()
      throws MalformedPacket {
    refused.onRefusedElsewhere(node.loop, refusedBy("n0"));
    node.connect("reader").subscribe(GROUP.text(), 1);
    refused.onRefusedElsewhere(node.loop, refusedBy("n0"));

    assertThat(node.lane.commands()).isEmpty();
  }

  private Subscription deniedMember(String clientId) throws MalformedPacket {
    storeMember(clientId);
    var member = node.connect(clientId, ProtocolVersion.MQTT_5, true, Properties.NONE);
    node.denyMessages(member);
    return member.subscribe(GROUP.text(), 1);
  }

  private void storeMember(String clientId) {
    var claim = new Command.Claim(clientId, "n1", 1, false, true, Command.NEVER, 2, null);
    long epoch = ((Outcome.Claimed) node.state.apply(claim, 0)).epoch();
    var subscription = new StoredSubscription(GROUP, 1, false, false, 2, 0);
    node.state.apply(new Command.Subscribe(clientId, epoch, List.of(subscription)), 0);
  }

  private void refuse(Subscription... members) {
    refused.onRefused(node.loop, GROUP, 1, OneLoop.entry(7, OneLoop.message("x", 1, 0)), members);
  }

  /// The entry of [#refuse], which a node with one persistent member has refused.
  private static RefusedEntry refusedBy(String name) {
    return new RefusedEntry(GROUP, 1, 7, "t", null, 1, 1, List.of(name), 1);
  }

  private Peer peer(String name) {
    var peer = new Peer(name, new ArrayList<>());
    node.tree.set(new RemoteMembers(GROUP, peer, 1));
    return peer;
  }

  private record Peer(String name, List<byte[]> frames) implements RemoteSubscriber {
    @Override
    public void send(byte[] frame) {
      frames.add(frame);
    }

    @Override
    public boolean add(
        Loop loop,
        long logPosition,
        Delivery message,
        @Nullable SubscriptionFilter group,
        Handover handover) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void flush(Loop loop, long logPosition) {}

    @Override
    public boolean confirms() {
      return true;
    }

    @Override
    public boolean hasApplied(long position) {
      return true;
    }
  }
}
