package io.relais.broker.routing;

import java.util.Arrays;

/// The subscribers of a filter on one loop.
///
/// Owner: the loop. Routes on other loops refer to this list, but those loops never read it.
public final class SubscriptionList {
  private static final Subscription[] NONE = {};

  private Subscription[] members = NONE;
  private int size;

  public int size() {
    return size;
  }

  Subscription get(int index) {
    return members[index];
  }

  public void add(Subscription subscriber) {
    if (size == members.length) {
      members = Arrays.copyOf(members, Math.max(2, size + (size >> 1)));
    }
    subscriber.index = size;
    members[size++] = subscriber;
  }

  /// Removes a subscription by moving the last element into its slot, because the order does not
  /// matter.
  public void remove(Subscription subscriber) {
    Subscription last = members[--size];
    members[subscriber.index] = last;
    last.index = subscriber.index;
    members = size < members.length / 4 ? Arrays.copyOf(members, size * 2) : members;
    if (size < members.length) {
      clearLast();
    }
  }

  @SuppressWarnings("NullAway") // slots beyond `size` are null
  private void clearLast() {
    members[size] = null;
  }
}
