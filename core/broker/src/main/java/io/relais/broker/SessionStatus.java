package io.relais.broker;

import io.relais.broker.access.Client;
import io.relais.broker.access.LivePolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rules;
import io.relais.broker.tenant.Tenant;
import org.jspecify.annotations.Nullable;

/// What all parts of a [Session] must know about it: whose it is, what the client may do, and
/// whether it is open. Only the session changes it.
///
/// Owner: the session's loop. Any thread may read the final fields and the user name.
final class SessionStatus {
  private final Loop loop;
  private final String clientId;
  private final @Nullable Tenant tenant;
  private final boolean persistent;
  private final LivePolicy livePolicy;
  private Client client;
  private volatile @Nullable String username;
  private LivePolicy.Parts parts;
  private Policy policy;
  private int policyVersion;
  private long epoch;
  private boolean open;

  SessionStatus(
      Loop loop,
      Client client,
      @Nullable Tenant tenant,
      boolean persistent,
      LivePolicy livePolicy) {
    this.tenant = tenant;
    this.loop = loop;
    this.clientId = client.clientId();
    this.persistent = persistent;
    this.livePolicy = livePolicy;
    this.client = client;
    this.username = client.username();
    this.parts = livePolicy.partsFor(client);
    this.policy = parts.both();
  }

  Loop loop() {
    return loop;
  }

  String clientId() {
    return clientId;
  }

  @Nullable Tenant tenant() {
    return tenant;
  }

  /// Whether a topic or filter lies outside the mount point of the client.
  boolean isForeign(String topic) {
    return tenant != null && !tenant.settings().mount().contains(topic);
  }

  boolean isPersistent() {
    return persistent;
  }

  Client client() {
    return client;
  }

  /// The user name after the login. Any thread.
  @Nullable String username() {
    return username;
  }

  /// The access rules for this client.
  Policy policy() {
    return policy;
  }

  /// The part of [#policy] that always answers at once.
  Policy rulesAlone() {
    return parts.rules();
  }

  /// The rest of it.
  Policy otherPolicies() {
    return parts.others();
  }

  /// Increases when the access rules or the client's name change. Earlier answers of the policy are
  /// then out of date.
  int policyVersion() {
    return policyVersion;
  }

  /// The rules for this client; null if the decisions do not come from rules.
  @Nullable Rules rules() {
    return livePolicy.rules(client);
  }

  /// Whether a policy besides the rules can refuse something.
  boolean hasOtherPolicies() {
    return !parts.others().isOpen();
  }

  /// Identifies the claim in the store; 0: the store has nothing of this session.
  long epoch() {
    return epoch;
  }

  boolean isOpen() {
    return open;
  }

  void onClaimed(long claimedEpoch) {
    epoch = claimedEpoch;
  }

  void open() {
    open = true;
  }

  void end() {
    open = false;
  }

  void onReauthenticated(Client as) {
    client = as;
    username = as.username();
  }

  /// The access rules may have changed.
  void onPolicy() {
    parts = livePolicy.partsFor(client);
    policy = parts.both();
    policyVersion++;
  }
}
