package io.relais.broker.client;

import io.relais.broker.access.Client;
import io.relais.broker.access.LivePolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rules;
import io.relais.broker.loop.Loop;
import io.relais.broker.tenant.Tenant;
import org.jspecify.annotations.Nullable;

/// The state shared by all parts of a `Session`: the client's identity and permissions, and whether
/// the session is open. Only the session changes this state.
///
/// Owner: the session's loop. Any thread may read the final fields and the user name.
public final class SessionStatus {
  private final Loop loop;
  private final String clientId;
  private final @Nullable Tenant tenant;
  private final boolean persistent;
  private final LivePolicy livePolicy;
  private Client client;
  private final ClientMemory.Account memory;
  private volatile @Nullable String username;
  private LivePolicy.Parts parts;
  private Policy policy;
  private int policyVersion;
  private long epoch;
  private boolean open;

  public SessionStatus(
      Loop loop,
      Client client,
      @Nullable Tenant tenant,
      boolean persistent,
      LivePolicy livePolicy,
      ClientMemory.Account memory) {
    this.memory = memory;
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

  public Loop loop() {
    return loop;
  }

  public ClientMemory.Account memory() {
    return memory;
  }

  public String clientId() {
    return clientId;
  }

  public @Nullable Tenant tenant() {
    return tenant;
  }

  /// Whether a topic or filter lies outside the topic prefix of the client's tenant. Always false
  /// for a client without a tenant.
  public boolean isForeign(String topic) {
    return tenant != null && !tenant.settings().mount().contains(topic);
  }

  public boolean isPersistent() {
    return persistent;
  }

  public Client client() {
    return client;
  }

  /// Returns the authenticated user name. May be called from any thread.
  public @Nullable String username() {
    return username;
  }

  /// The complete policy for this client: the access rules, combined with the policies of plugins
  /// and of the embedding application.
  public Policy policy() {
    return policy;
  }

  /// The access rules, without the other parts of [#policy]. The access rules always decide
  /// synchronously.
  public Policy rulesAlone() {
    return parts.rules();
  }

  /// The policies of plugins and of the embedding application, which is [#policy] without the
  /// access rules.
  public Policy otherPolicies() {
    return parts.others();
  }

  /// Increases when the access rules or the client's name change, which invalidates earlier policy
  /// decisions.
  public int policyVersion() {
    return policyVersion;
  }

  /// Returns the access rules for this client, or null if the policy is not based on rules.
  public @Nullable Rules rules() {
    return livePolicy.rules(client);
  }

  /// Whether a policy other than the access rules, such as a plugin's policy, may refuse this
  /// client's actions.
  public boolean hasOtherPolicies() {
    return !parts.others().isOpen();
  }

  /// Returns the number that identifies this connection as the owner of the stored session, or 0 if
  /// the store has no record of this session.
  public long epoch() {
    return epoch;
  }

  public boolean isOpen() {
    return open;
  }

  public void onClaimed(long claimedEpoch) {
    epoch = claimedEpoch;
  }

  public void open() {
    open = true;
  }

  public void end() {
    open = false;
  }

  public void onReauthenticated(Client authenticated) {
    client = authenticated;
    username = authenticated.username();
  }

  /// Called when the access rules may have changed.
  public void onPolicy() {
    parts = livePolicy.partsFor(client);
    policy = parts.both();
    policyVersion++;
  }
}
