package io.relais.broker.routing;

import java.util.List;
import java.util.stream.Stream;

/// What has happened to a message of a shared subscription that is looking for a member.
///
/// @param refusedBy the nodes on which no member can receive the message
public record Handover(Cause cause, List<String> refusedBy) {
  public static final Handover NEW = new Handover(Cause.NEW, List.of());
  static final Handover RETURNED = new Handover(Cause.RETURNED, List.of());
  static final Handover MOVED = new Handover(Cause.MOVED, List.of());

  /// Nodes exchange the ordinals, so add new causes at the end.
  public enum Cause {
    /// No member has had the message.
    NEW,
    /// A member has left the message behind.
    RETURNED,
    /// The message has waited behind a busy member, and is meant for an idle one.
    MOVED
  }

  boolean isReturned() {
    return cause != Cause.NEW;
  }

  Handover refusedBy(String node) {
    return new Handover(cause, Stream.concat(refusedBy.stream(), Stream.of(node)).toList());
  }
}
