package io.relais.broker.routing;

import io.relais.broker.settings.SharedPolicy;
import io.relais.protocol.SubscriptionFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The connected members of a shared subscription. Each message goes to one member, chosen by the
/// publisher's loop, or by the `Dispatcher` if the group has a queue.
///
/// Owner: changes require the lock of [SubscriptionTree]. Any loop may choose a member. After a
/// change, the first loop to choose a member makes a new copy of the member list.
public final class SharedGroup {
  private static final Subscription[] NONE = {};

  public final SubscriptionFilter filter;
  private final SharedPolicy policy;
  private final AtomicInteger turn = new AtomicInteger();
  // Counts the choices among only some members. With one counter, these choices would make other
  // members miss their turns.
  private final AtomicInteger subsetTurn = new AtomicInteger();
  private final List<Subscription> joined = new ArrayList<>(); // guarded by this
  // a cached copy of `joined`; null after `joined` has changed, until the next reader copies it
  // again
  private volatile Subscription @Nullable [] members = NONE;
  private volatile int size;
  private volatile @Nullable Subscription stickyMember;

  SharedGroup(SubscriptionFilter filter, SharedPolicy policy) {
    this.filter = filter;
    this.policy = policy;
  }

  /// The number of subscribers whose sessions are not persistent.
  public int transientMembers() {
    int count = 0;
    for (Subscription member : members()) {
      count += member.session().isPersistent() ? 0 : 1;
    }
    return count;
  }

  /// Returns the current members. The caller must not modify the array.
  public Subscription[] members() {
    Subscription[] candidates = members;
    return candidates == null ? copyMembers() : candidates;
  }

  private synchronized Subscription[] copyMembers() {
    Subscription[] candidates = joined.toArray(NONE);
    members = candidates;
    return candidates;
  }

  public int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  synchronized void join(Subscription member) {
    member.index = joined.size();
    joined.add(member);
    members = null;
    size = joined.size();
  }

  /// Removes a member and moves the last member into the free slot.
  synchronized void leave(Subscription member) {
    if (member.index >= joined.size() || joined.get(member.index) != member) {
      return;
    }
    Subscription last = joined.removeLast();
    if (last != member) {
      last.index = member.index;
      joined.set(last.index, last);
    }
    members = null;
    size = joined.size();
    if (stickyMember == member) {
      stickyMember = null;
    }
  }

  /// Whether the policy chooses the member by a hash of the publisher or topic, so that related
  /// messages go to the same member and stay in order.
  public boolean choosesByMessage() {
    return policy == SharedPolicy.HASH_CLIENT || policy == SharedPolicy.HASH_TOPIC;
  }

  /// Whether the policy keeps sending messages to a member although other members are idle.
  public boolean keepsMember() {
    return choosesByMessage() || policy == SharedPolicy.STICKY;
  }

  /// See [Subscriber#isIdleFor].
  public boolean hasIdleMember(String topic, int contentBytes) {
    return Arrays.stream(members())
        .anyMatch(member -> member.subscriber.isIdleFor(topic, contentBytes));
  }

  /// Chooses the member with the fewest messages among those that can take a message.
  ///
  /// @return null if there is none
  @Nullable Subscription leastLoaded(Delivery message) {
    return Arrays.stream(members())
        .filter(member -> member.takes(message))
        .min(Comparator.comparingInt(SharedGroup::load))
        .orElse(null);
  }

  /// Chooses a member that can take a new message.
  ///
  /// @return null if there is none
  @Nullable Subscription choose(Delivery message) {
    Subscription[] all = members();
    if (all.length == 0) {
      return null;
    }
    Subscription first = choose(all, message.publisher(), message.topic());
    if (first.takes(message)) {
      return first;
    }
    Subscription[] others =
        Arrays.stream(all).filter(member -> member.takes(message)).toArray(Subscription[]::new);
    return others.length == 0 ? null : choose(others, message.publisher(), message.topic());
  }

  /// @return null if there are no members
  @Nullable Subscription anyMember() {
    Subscription[] all = members();
    return all.length == 0 ? null : all[0];
  }

  /// Chooses a member that has room for a message. If the policy chooses by a hash of the publisher
  /// or topic, only the member with that hash is considered.
  ///
  /// @param candidates the members to choose from, which may be a subset of the group
  /// @return the chosen member, or null if no candidate has room
  public @Nullable Subscription choose(
      Subscription[] candidates,
      @Nullable String publisher,
      String topic,
      Predicate<Subscription> canTake) {
    if (candidates.length == 0) {
      return null;
    }
    Subscription first = choose(candidates, publisher, topic);
    if (canTake.test(first)) {
      return first;
    }
    if (choosesByMessage()) {
      return null;
    }
    int from = Arrays.asList(candidates).indexOf(first);
    for (int i = 1; i < candidates.length; i++) {
      Subscription other = candidates[(from + i) % candidates.length];
      if (canTake.test(other)) {
        return other;
      }
    }
    return null;
  }

  private Subscription choose(Subscription[] candidates, @Nullable String publisher, String topic) {
    return switch (policy) {
      case ROUND_ROBIN -> candidates[nextTurn(candidates.length)];
      case RANDOM -> candidates[ThreadLocalRandom.current().nextInt(candidates.length)];
      case STICKY -> {
        Subscription chosen = stickyMember;
        if (chosen == null || !Arrays.asList(candidates).contains(chosen)) {
          chosen = candidates[ThreadLocalRandom.current().nextInt(candidates.length)];
          stickyMember = chosen;
        }
        yield chosen;
      }
      case HASH_CLIENT ->
          candidates[spread(publisher == null ? 0 : publisher.hashCode(), candidates.length)];
      case HASH_TOPIC -> candidates[spread(topic.hashCode(), candidates.length)];
      case LEAST_IN_FLIGHT -> {
        // start at a different member each time, so that equally loaded members take turns
        int first = nextTurn(candidates.length);
        Subscription leastLoaded = candidates[first];
        for (int i = 1; i < candidates.length; i++) {
          Subscription other = candidates[(first + i) % candidates.length];
          if (load(other) < load(leastLoaded)) {
            leastLoaded = other;
          }
        }
        yield leastLoaded;
      }
    };
  }

  private int nextTurn(int candidates) {
    return Math.floorMod((candidates == size ? turn : subsetTurn).getAndIncrement(), candidates);
  }

  /// Returns the number of messages that are waiting or unacknowledged for a subscriber, including
  /// messages that are still in transit to it from the shared subscription's queue.
  private static int load(Subscription member) {
    return member.subscriber.load() + member.inTransit;
  }

  /// Chooses among the members of a shared subscription on all cluster nodes, and returns the index
  /// of the chosen member.
  ///
  /// @param turn a counter that selects the member, unless the policy sends related messages to the
  ///   same member
  /// @param count the number of members
  public static int choose(
      SharedPolicy policy, @Nullable String publisher, String topic, long turn, int count) {
    return switch (policy) {
      case HASH_CLIENT -> spread(publisher == null ? 0 : publisher.hashCode(), count);
      case HASH_TOPIC -> spread(topic.hashCode(), count);
      case STICKY -> 0;
      case ROUND_ROBIN, RANDOM, LEAST_IN_FLIGHT -> Math.floorMod(turn, count);
    };
  }

  private static int spread(int hash, int length) {
    int mixed = hash * 0x9E3779B9;
    return Math.floorMod(mixed ^ mixed >>> 16, length);
  }
}
