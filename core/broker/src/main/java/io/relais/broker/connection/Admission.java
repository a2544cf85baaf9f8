package io.relais.broker.connection;

import io.relais.broker.access.Answer;
import io.relais.broker.access.Authentication;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Ban;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import io.relais.broker.access.JwtSource;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rules;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.ConnectionTrace;
import io.relais.broker.client.PauseReason;
import io.relais.broker.count.Counter;
import io.relais.broker.listener.Peer;
import io.relais.broker.listener.TlsCredential;
import io.relais.broker.loop.Loop;
import io.relais.broker.rate.Rates;
import io.relais.broker.routing.PublishTracing;
import io.relais.broker.session.LiveRules;
import io.relais.broker.session.Session;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.cluster.Store;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a client may connect and stay connected. It checks bans, rate limits,
/// credentials and access rules when the client connects, and again whenever one of them changes.
///
/// Owner: the connection's loop.
public final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
  private static final String BANNED = "this client is banned";
  private static final String MAY_NOT_CONNECT = "this client may not connect with this client ID";
  private static final String OTHER_TENANT = "its tenant has changed";

  private final LiveRules rules;
  private final Authentication authentication;
  private final Rates rates;
  private final Store store;
  private final Loop loop;
  private final Connection connection;
  private @Nullable Client client; // set when CONNECT arrives
  // set to null at CONNACK, unless the client used AUTH and so may re-authenticate
  private @Nullable Login login;
  private @Nullable Tenant tenant;
  private boolean isCountedByTenant;
  private int submittedWillBytes; // the tenant counts the will until the store does
  private boolean policyAsked;

  Admission(
      Loop loop,
      Connection connection,
      LiveRules rules,
      Authentication authentication,
      Rates rates,
      Store store) {
    this.rules = rules;
    this.authentication = authentication;
    this.rates = rates;
    this.store = store;
    this.loop = loop;
    this.connection = connection;
  }

  /// Returns the client, or null before CONNECT. Its identity is not verified until the login
  /// succeeds.
  @Nullable Client client() {
    return client;
  }

  private Lifecycle life() {
    return connection.life();
  }

  private ConnectionTrace trace() {
    return connection.trace();
  }

  // ---- connecting

  /// Checks whether the client may connect. Then calls [ConnectHandler#onAdmitted], or refuses the
  /// client.
  void admit(Client unverified, Packet.Connect connect, Peer peer) {
    client = unverified;
    if (connection.isOfBridge()) {
      connection.reader().pause(PauseReason.ANSWER);
      life().continueConnect(ConnectHandler::onAdmitted);
      return;
    }
    loop.updateTime();
    if (refuseIfBanned(rules.bans().now().ofAddress(peer.address(), loop.nowMillis()))
        || refuseIfTooFast(rates.exceededBeforeLogin(unverified, loop.nowMillis()))) {
      return; // refuse early, to avoid querying an authentication source or hashing a password
    }

    if (endIfRevoked(unverified)) {
      return; // the certificate or pre-shared key was revoked after the handshake
    }
    if (peer.foreignOrigin() != null && !hasSecret(connect, peer)) {
      loop.counters().increment(Counter.ofRefusedLogin(ReasonCode.NOT_AUTHORIZED));
      life().refuseOrigin(peer.foreignOrigin());
      return;
    }
    login = new Login(authentication, loop, connection);
    login.begin(unverified, connect, peer.certifiedName());
  }

  /// Whether a successful login would prove that the client knows a password or a token. A name
  /// from a certificate replaces the login, and without users the credentials are ignored.
  private boolean hasSecret(Packet.Connect connect, Peer peer) {
    List<AuthenticationSource> sources = authentication.sourcesOf(peer.listener().name());
    byte[] password = connect.password();
    return peer.certifiedName() == null
        && (sources.stream().anyMatch(AuthenticationSource::isConfigured)
            || authentication.isOpening(peer.listener().name()))
        && ((password != null && password.length > 0)
            || connect.properties().has(Property.AUTHENTICATION_METHOD)
            || sources.stream()
                .anyMatch(
                    source ->
                        source instanceof JwtSource jwt && jwt.takesUsername(connect.username())));
  }

  /// Called when the login has succeeded.
  void onLoggedIn(Client authenticated) {
    assert loop.inEventLoop();
    client = withGroups(authenticated);
    Tenancy tenancy = rules.tenancy();
    String givenName = login == null ? null : login.givenName();
    switch (tenancy.checkGivenName(
        tenancy.admit(client, givenName), givenName, authentication::sourcesOf)) {
      case Tenancy.Refused(ReasonCode reason, String detail) -> {
        loop.counters().increment(Counter.DENIED_CONNECTS);
        life().refuse(reason, detail);
      }
      case Tenancy.Placed placed -> {
        tenant = placed.tenant();
        onPlaced(placed.client());
      }
    }
  }

  private void onPlaced(Client known) {
    client = known;
    trace().onRenamed(known);
    if (endIfRevoked(known)) {
      return; // the user was changed or removed while the password was being checked
    }
    loop.updateTime();
    connection
        .deadlines()
        .onLogin(known.grant().endsAtLogMillis(loop.nowMillis(), System.currentTimeMillis()));
    if (refuseIfBanned(rules.bans().now().of(known, loop.nowMillis()))
        || refuseIfTooFast(rates.exceededAfterLogin(known, loop.nowMillis()))) {
      return;
    }
    connection.reader().pause(PauseReason.ANSWER);
    policyAsked = true;
    checkPolicy(known, () -> life().continueConnect(ConnectHandler::onAdmitted));
  }

  /// @param detail the cause, for the log. The client only learns that its login was refused
  void refuseLogin(ReasonCode reason, String detail) {
    refuseLogin(new Answer.Refuse(reason, detail));
  }

  void refuseLogin(Answer.Refuse refusal) {
    LOG.debug("{} is refused: {}", connection, refusal.why());
    loop.counters().increment(Counter.ofRefusedLogin(refusal.reason()));
    life().refuseLogin(refusal);
  }

  /// @return whether the client was refused
  private boolean refuseIfBanned(@Nullable Ban ban) {
    if (ban == null) {
      return false;
    }
    LOG.debug("{} is banned ({})", connection, ban.kind());
    loop.counters().increment(Counter.BANNED_CONNECTS);
    life().refuse(ReasonCode.BANNED, BANNED);
    return true;
  }

  /// @param exceededLimit the name of the rate limit that is exceeded, or null if none is
  /// @return whether the client was refused
  private boolean refuseIfTooFast(@Nullable String exceededLimit) {
    if (exceededLimit == null) {
      return false;
    }
    loop.counters().increment(Counter.RATE_LIMITED_CONNECTS);
    life()
        .refuse(
            ReasonCode.CONNECTION_RATE_EXCEEDED,
            "the connection rate limit is exceeded (%s)"
                .formatted(
                    exceededLimit.equals(Rates.TENANT)
                        ? "the tenant's rates"
                        : "limits.rates." + exceededLimit));
    return true;
  }

  /// Checks bans again before CONNACK, because a ban may have been added since the first check.
  ///
  /// @return whether the client was refused
  boolean refuseIfBannedSince() {
    loop.updateTime();
    return client != null && refuseIfBanned(rules.bans().now().of(client, loop.nowMillis()));
  }

  /// Called before CONNACK is sent.
  void onOpen() {
    releaseWill();
    limitRates();
    reportToTenancy();
    if (!isExchange()) {
      login = null;
    }
  }

  private void limitRates() {
    if (client != null && !connection.isOfBridge()) {
      PacketReader reader = connection.reader();
      // Release the old throttle first, so that the new one can reuse the client's rate allowance.
      reader.limitBy(null);
      reader.limitBy(rates.throttle(client, loop.index(), loop.nowMillis()));
    }
  }

  // ---- tenants

  @Nullable Tenant tenant() {
    return tenant;
  }

  /// @return whether the client was refused
  boolean refuseIfTenantIsFull(String clientId, boolean isPersistent) {
    String full = tenant == null ? null : tenant.enter(clientId, isPersistent);
    isCountedByTenant = full == null;
    if (full != null) {
      life().refuse(ReasonCode.QUOTA_EXCEEDED, full);
    }
    return full != null;
  }

  /// Counts a will against the storage limit of the client's tenant.
  ///
  /// @return the reason if the limit refuses the will, otherwise null
  @Nullable String submitWill(String clientId, int bytes) {
    String full = tenant == null ? null : tenant.submitWill(clientId, bytes, loop.lane());
    submittedWillBytes = full == null ? bytes : 0;
    return full;
  }

  private void releaseWill() {
    if (tenant != null) {
      tenant.onStored(submittedWillBytes);
    }
    submittedWillBytes = 0;
  }

  /// Called when the connection has ended.
  void onEnd() {
    releaseWill();
    if (isCountedByTenant && tenant != null && client != null) {
      tenant.leave(client.clientId());
    }
  }

  /// Called when the tenants have changed.
  public void onTenancy() {
    if (policyAsked
        && client != null
        && !life().isOver()
        && !leavesTenant(client)
        && life().isOpen()) {
      reportToTenancy();
      if (tenant != null) {
        limitRates();
      }
    }
  }

  private void reportToTenancy() {
    if (client != null && !connection.isOfBridge()) {
      rules.tenancy().onAdmitted(client, rules.bans().now(), loop.nowMillis());
    }
  }

  /// Ends the connection if the client's tenant has changed.
  ///
  /// @return whether the connection was ended
  private boolean leavesTenant(Client now) {
    if (!policyAsked) {
      return false;
    }
    Tenancy.Result result = rules.tenancy().place(now);
    if (result instanceof Tenancy.Placed placed && placed.tenant() == tenant) {
      return false;
    }
    String detail = result instanceof Tenancy.Refused refused ? refused.why() : OTHER_TENANT;
    if (life().isOpening()) {
      life().refuse(ReasonCode.SERVER_UNAVAILABLE, detail);
    } else {
      life().disconnect(ReasonCode.ADMINISTRATIVE_ACTION, detail);
    }
    return true;
  }

  // ---- AUTH

  /// Whether the client logs in with AUTH packets.
  boolean isExchange() {
    return login != null && login.isExchange();
  }

  /// Whether the client may send AUTH before CONNACK.
  boolean awaitsAuth() {
    return login != null && login.awaitsAuth();
  }

  void onAuth(Packet.Auth auth) throws MalformedPacket {
    if (login == null || client == null) { // [MQTT-4.12.1-1]
      throw new MalformedPacket(
          ReasonCode.PROTOCOL_ERROR,
          "The client sent AUTH, but its CONNECT had no authentication method");
    }
    login.onAuth(auth, client);
  }

  /// Adds the properties of the AUTH exchange to CONNACK.
  void addTo(Properties.Builder properties) {
    if (login != null) {
      login.addTo(properties);
    }
  }

  // ---- changes while the client is connected

  /// Called when the bans have changed.
  public void onBans(BanList bans) {
    assert loop.inEventLoop();
    if (client == null || life().isOver() || connection.isOfBridge()) {
      return;
    }
    loop.updateTime();
    Ban ban = bans.of(client, loop.nowMillis());
    if (life().isOpening()) {
      var unused = refuseIfBanned(ban);
    } else if (ban != null) {
      LOG.debug("{} is disconnected: it is banned now ({})", connection, ban.kind());
      life().disconnect(ReasonCode.BANNED, BANNED);
    } else if (life().isOpen()) {
      reportToTenancy();
    }
  }

  /// Called when the access rules have changed.
  public void onPolicy() {
    assert loop.inEventLoop();
    Session session = connection.session();
    if (session != null) {
      session.onPolicy();
    }
    recheckPolicy();
  }

  /// Called when these users were deleted, or their passwords or groups have changed.
  public void onUsersChanged(Set<String> usernames) {
    assert loop.inEventLoop();
    Client known = client;
    if (known == null
        || known.username() == null
        || !usernames.contains(known.username())
        || life().isOver()) {
      return;
    }
    if (!endIfRevoked(known) && known.grant().ofStoredUser()) {
      changeIdentity(withGroups(known));
    }
  }

  /// Called when any client's credentials may have been revoked.
  public void onCredentials() {
    assert loop.inEventLoop();
    if (client != null && !life().isOver()) {
      var unused = endIfRevoked(client);
    }
  }

  /// Ends the connection if its certificate, pre-shared key or login is no longer valid.
  ///
  /// @return whether the connection was ended
  private boolean endIfRevoked(Client identity) {
    TlsCredential tls = connection.tlsCredential();
    String ofTls = tls == null ? null : tls.revocation();
    String detail = ofTls != null ? ofTls : authentication.revocation(identity);
    if (detail == null) {
      return false;
    }
    if (life().isOpening()) {
      refuseLogin(
          ofTls != null ? ReasonCode.NOT_AUTHORIZED : ReasonCode.BAD_USER_NAME_OR_PASSWORD, detail);
    } else {
      life().disconnect(ReasonCode.NOT_AUTHORIZED, detail);
    }
    return true;
  }

  /// @param detail the cause, for the log. The client only learns that re-authentication failed
  void refuseReauthentication(ReasonCode reason, String detail) {
    LOG.debug("{} failed to re-authenticate: {}", connection, detail);
    loop.counters().increment(Counter.ofRefusedLogin(reason));
    life().disconnect(ReasonCode.NOT_AUTHORIZED, "re-authentication failed");
  }

  /// Called when the client has re-authenticated, possibly as another user.
  void onReauthenticated(Client identity) {
    if (endIfRevoked(identity)) {
      return;
    }
    Client known = withGroups(identity);
    trace().onRenamed(known);
    changeIdentity(known);
    if (life().isOpen()) {
      limitRates();
    }
    onBans(rules.bans().now());
  }

  private void changeIdentity(Client identity) {
    if (leavesTenant(identity)) {
      return;
    }
    client = identity;
    Session session = connection.session();
    if (session != null) {
      session.onReauthenticated(identity);
    }
    recheckPolicy();
  }

  /// Checks again whether the policy lets the client connect. If an earlier check is still running,
  /// the client must pass both checks.
  private void recheckPolicy() {
    if (policyAsked && client != null && !life().isOver()) {
      checkPolicy(client, () -> {});
    }
  }

  private void checkPolicy(Client identity, Runnable ifAllowed) {
    Policy.Verdict verdict =
        rules
            .policy()
            .mayConnect(
                identity, later -> loop.eventLoop().execute(() -> onVerdict(later, ifAllowed)));
    if (verdict != Policy.Verdict.LATER) {
      onVerdict(verdict, ifAllowed);
    }
  }

  private void onVerdict(Policy.Verdict verdict, Runnable ifAllowed) {
    assert loop.inEventLoop();
    if (life().isOver()) {
      return;
    }
    if (verdict == Policy.Verdict.ALLOW) {
      ifAllowed.run();
    } else if (verdict == Policy.Verdict.FAILED) {
      life().closeUndecided(ConnectionControl.POLICY_FAILED);
    } else if (life().isOpening()) {
      loop.counters().increment(Counter.DENIED_CONNECTS);
      life().refuseByRule(MAY_NOT_CONNECT, decidingRule());
    } else {
      life().disconnect(ReasonCode.NOT_AUTHORIZED, MAY_NOT_CONNECT);
    }
  }

  private String decidingRule() {
    Client identity = Objects.requireNonNull(client);
    Rules deciding = rules.policy().rules(identity);
    return deciding == null || deciding.onConnect(identity).allowed()
        ? PublishTracing.OTHER_POLICY
        : PublishTracing.describeDecision(deciding, deciding.onConnect(identity), identity);
  }

  /// Adds the user's groups if the user is kept in the store. This must run on the loop. If the
  /// groups change at the same time, either this method reads the new groups, or [#onUsersChanged]
  /// runs afterwards and updates the client.
  private Client withGroups(Client identity) {
    String username = identity.username();
    return identity.grant().ofStoredUser() && username != null
        ? identity.with(username, identity.grant().ofUserIn(store.users().groups(username)))
        : identity;
  }
}
