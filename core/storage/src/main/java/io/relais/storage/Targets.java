package io.relais.storage;

import io.relais.storage.DurableSubscriptions.Match;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The sessions and shared subscriptions that get a message.
///
/// @param isQueued whether at least one of them gets the message through its queue
record Targets(List<Match> matches, List<SharedQueue> groups, boolean isQueued) {
  /// Finds the targets, and sets the session of each match.
  ///
  /// @param served how each shared subscription gets the message. If one of its subscribers has
  ///   already been chosen, the message is not added to the shared subscription's queue
  static Targets of(
      Message message,
      List<Command.Served> served,
      DurableSubscriptions subscriptions,
      Sessions sessions) {
    List<Match> matches = subscriptions.match(message, sessions);
    List<SharedQueue> groups =
        message.qos() == 0 ? List.of() : without(served, subscriptions.queues(message.topic()));
    boolean isQueued = !groups.isEmpty();
    for (Match match : matches) {
      StoredSession session = sessions.get(match.clientId);
      match.session = session;
      if (message.qos() > 0 && match.qos > 0) {
        match.isUnreadable =
            session != null && session.queue.isLimited && !session.queue.mayRead(message.topic());
        isQueued |= !match.isUnreadable;
      }
    }
    return new Targets(matches, groups, isQueued);
  }

  /// Returns the session of a match, or null if the message need not go into the session's queue.
  static @Nullable StoredSession queueing(Match match, Message message) {
    return message.qos() > 0 && match.qos > 0 && !match.isUnreadable ? match.session : null;
  }

  private static List<SharedQueue> without(List<Command.Served> served, List<SharedQueue> groups) {
    List<SharedQueue> left = groups;
    for (int i = 0; i < served.size() && !left.isEmpty(); i++) {
      Command.Served choice = served.get(i);
      if (!choice.node().equals(Command.Served.BY_QUEUE)) {
        left = left.stream().filter(group -> !group.filter.equals(choice.group())).toList();
      }
    }
    return left;
  }
}
