package io.relais.broker.session;

import io.relais.broker.access.StoredRights;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.outbound.ReadRights;
import io.relais.cluster.Store;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.SessionRights;
import io.relais.storage.SessionUser;
import io.relais.storage.StoredSubscription;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tells the store what the connected client of a persistent session may read, so that other
/// messages neither stay in the session's queue nor are refused because of it.
///
/// Owner: the session's loop.
final class RightsReporter {
  /// Rights list the subscriptions that a policy allows, so they ignore refusals beyond this many.
  private static final int LISTED_SUBSCRIPTIONS_MAX = 256;

  private final SessionStatus session;
  private final ReadRights policies;
  private final Store store;
  private @Nullable SessionRights pending; // submitted, but perhaps not applied yet

  RightsReporter(SessionStatus session, ReadRights policies, Store store) {
    this.session = session;
    this.policies = policies;
    this.store = store;
  }

  /// Called before subscriptions are added. Rights that deny something already contain all rules,
  /// unless they are provisional.
  void onSubscribing(Supplier<List<StoredSubscription>> existing, List<StoredSubscription> added) {
    SessionRights rights = current();
    if (!rights.isLimited()) {
      report(List.of(), added);
    } else if (rights.isProvisional()) {
      report(existing.get(), added);
    }
  }

  /// Called when the session resumes, and when the access rules or a policy's decisions may have
  /// changed.
  void report(List<StoredSubscription> subscriptions) {
    report(subscriptions, List.of());
  }

  private void report(List<StoredSubscription> existing, List<StoredSubscription> added) {
    if ((existing.isEmpty() && added.isEmpty() && !current().isLimited())
        || store.format() < ClusterFormats.NINTH
        || session.clientId().startsWith(ConnectionControl.BRIDGE_PREFIX)) {
      return;
    }
    List<SubscriptionFilter> allowed =
        Stream.concat(
                existing.stream().filter(s -> !policies.isRefusedByPolicy(s.filter())),
                added.stream())
            .map(StoredSubscription::filter)
            .toList();
    SessionUser user = store.userOf(session.clientId());
    SessionRights rights =
        StoredRights.of(
            session.client(), user == null ? null : user.name(), session.rules(), allowed);
    if (allowed.size() < existing.size() + added.size()
        && allowed.size() <= LISTED_SUBSCRIPTIONS_MAX) {
      rights = StoredRights.limitedTo(rights, allowed);
    }
    boolean isReleased = user != null && !user.isNameless() && !user.isOwner();
    submit(isReleased ? rights.provisional() : rights);
  }

  private void submit(SessionRights rights) {
    if (!rights.equals(current())) {
      pending = rights;
      session
          .loop()
          .lane()
          .submitLater(
              new Command.SetRights(session.clientId(), session.epoch(), rights, null),
              unused -> pending = rights.equals(pending) ? null : pending);
    }
  }

  private SessionRights current() {
    return pending == null ? store.rightsOf(session.clientId()) : pending;
  }
}
