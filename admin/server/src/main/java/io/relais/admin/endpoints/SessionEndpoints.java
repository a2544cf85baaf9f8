package io.relais.admin.endpoints;

import io.relais.admin.account.Accounts;
import io.relais.admin.account.SignInLimits;
import io.relais.admin.account.Tokens;
import io.relais.api.Credentials;
import io.relais.api.FirstPassword;
import io.relais.api.PasswordChange;
import io.relais.api.Role;
import io.relais.api.Session;
import io.relais.api.SignedIn;
import io.relais.broker.control.FieldCheck;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rest.Locality;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.runtime.problem.ApiException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/// The endpoints for signing in and out.
public final class SessionEndpoints {
  /// How long after startup the default password `public` works. It is accepted only from this
  /// machine, but requests through some local proxies appear to be local too. Without this limit,
  /// remote users behind such a proxy could use the password indefinitely.
  private static final long FIRST_PASSWORD_LIFETIME_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Accounts accounts;
  private final Tokens tokens;

  private final SignInLimits limits =
      new SignInLimits(() -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()));
  private final AuditLog audit;
  private final boolean knownPassword;
  private final long startNanos = System.nanoTime();

  /// @param knownPassword whether a new node accepts `admin` with the password `public` from this
  ///   machine
  public SessionEndpoints(Accounts accounts, Tokens tokens, AuditLog audit, boolean knownPassword) {

    this.accounts = accounts;
    this.tokens = tokens;

    this.audit = audit;
    this.knownPassword = knownPassword;
  }

  public void addTo(Operations operations) {
    operations
        .open("POST", "/api/v1/session", "Sign in")
        .takes(Credentials.class)
        .gives(Session.class)
        .changes(Operation.Change.SHARED_IF_POSSIBLE)
        .handler(this::signIn);
    operations
        .open(
            "GET",
            "/api/v1/session/first",
            "Show whether a new node accepts `admin` with the password `public`, and whether single"
                + " sign-on is enabled")
        .gives(FirstPassword.class)
        .handler(
            call ->
                new FirstPassword(
                    acceptsFirstPassword(call),
                    hasExpired(call) ? Boolean.TRUE : null,
                    tokens.providerName()));

    operations
        .get("/api/v1/session", Role.VIEWER, "Show your account, and when your session expires")
        .gives(SignedIn.class)
        .handler(SessionEndpoints::describeCaller);
    operations
        .put("/api/v1/session/password", Role.VIEWER, "Change your password")
        .takes(PasswordChange.class)
        .does(this::changePassword);
    operations
        .delete("/api/v1/session", Role.VIEWER, "Sign out")
        .changes(Operation.Change.SHARED_IF_POSSIBLE)
        .does(this::signOut);
    operations
        .delete("/api/v1/session/others", Role.VIEWER, "End all other sessions of your account")
        .does(this::signOutOthers);
  }

  private Session signIn(Call call) {
    Credentials given = call.body(Credentials.class);
    var check = new FieldCheck();
    String username = check.present("username", given.username(), "");
    String password = check.present("password", given.password(), "");
    check.require(
        username.getBytes(StandardCharsets.UTF_8).length <= FieldCheck.NAME_BYTES_MAX,
        "username",
        "has more than " + FieldCheck.NAME_BYTES_MAX + " bytes");
    check.throwIfAny();
    Instant now = Instant.now();
    boolean triesFirst =
        username.equals(Accounts.FIRST) && password.equals(Accounts.FIRST_PASSWORD);
    if (triesFirst && hasExpired(call)) {
      throw ApiException.unauthorized(
          "The password 'public' has expired: it works for an hour after startup. Restart the node, or"
              + " run `relais store reset-password`");
    }
    boolean first = triesFirst && acceptsFirstPassword(call);
    Accounts.Stored account =
        limits.attempt(
            failureKey(username),
            call.exchange().addressBlock(),
            () ->
                first
                    ? Accounts.NEW
                    : accounts.signIn(call.exchange().addressBlock(), username, password));
    if (account == null) {
      throw ApiException.unauthorized("Wrong account or password");
    }
    Session session =
        tokens.open(username, account, first, Boolean.TRUE.equals(given.staySignedIn()), now);
    if (!first) { // a new node stores nothing until its password is chosen
      audit.noteSignIn(call, username);
    }
    return session;
  }

  /// Returns the map key under which an account's failed sign-ins are counted. It includes the
  /// password hash, so changing the password resets the count and ends any lockout.
  private String failureKey(String username) {
    return username + '\n' + accounts.passwordHash(username);
  }

  /// Whether this caller may use the password `public`.
  private boolean acceptsFirstPassword(Call call) {
    return isFirstVisitor(call) && System.nanoTime() - startNanos < FIRST_PASSWORD_LIFETIME_NANOS;
  }

  private boolean hasExpired(Call call) {
    return isFirstVisitor(call) && System.nanoTime() - startNanos >= FIRST_PASSWORD_LIFETIME_NANOS;
  }

  private boolean isFirstVisitor(Call call) {
    return knownPassword && accounts.isFresh() && Locality.isLocal(call.exchange());
  }

  private static SignedIn describeCaller(Call call) {
    Caller caller = call.caller();
    return new SignedIn(caller.plainName(), caller.role(), caller.expiresAt(), caller.mustChange());
  }

  private void changePassword(Call call) {
    Caller caller = call.caller();
    if (caller.tokenId().isEmpty()) {
      throw ApiException.forbidden("API keys have no password");
    }
    if (tokens.providerOf(caller.tokenId()) != null) {
      throw ApiException.forbidden(
          "You use single sign-on, so change your password at your identity provider");
    }
    PasswordChange change = call.body(PasswordChange.class);
    var check = new FieldCheck();
    String current = check.present("current", change.current(), "");
    String newPassword = check.password("new", change.wanted());
    check.require(
        newPassword.isEmpty() || !newPassword.equals(current),
        "new",
        "must differ from the current password");
    check.throwIfAny();
    if (caller.mustChange()) {
      if (!current.equals(Accounts.FIRST_PASSWORD)) {
        throw ApiException.invalid("current", "is wrong");
      }
      check.require(
          accounts.create(caller.name(), Role.ADMINISTRATOR, newPassword, Instant.now()),
          "new",
          "somebody else changed the password at the same time");
      check.throwIfAny();
    } else {
      Accounts.Stored account =
          limits.attempt(
              failureKey(caller.name()),
              call.exchange().addressBlock(),
              () -> accounts.signIn(call.exchange().addressBlock(), caller.name(), current));
      if (account == null) {
        throw ApiException.invalid("current", "is wrong");
      }
      accounts.change(caller.name(), account, account.role(), newPassword);
    }
    tokens.promoteSession(caller.tokenId(), caller.name(), Instant.now());
    tokens.closeOthers(caller.name(), caller.tokenId());
    audit.note(call, null, null);
  }

  private void signOut(Call call) throws InterruptedException {
    if (call.caller().tokenId().isEmpty()) {
      throw ApiException.forbidden("To delete an API key, use DELETE /api/v1/keys/{id}");
    }
    tokens.close(call.caller().tokenId());
  }

  private void signOutOthers(Call call) {
    Caller caller = call.caller();
    if (caller.tokenId().isEmpty() || tokens.providerOf(caller.tokenId()) != null) {
      throw ApiException.forbidden("Only a session of a local account can end its other sessions");
    }
    tokens.closeOthers(caller.name(), caller.tokenId());
    audit.note(call, null, null);
  }
}
