package io.relais.admin.account;

import io.relais.api.Role;
import io.relais.broker.access.FairBudget;
import io.relais.broker.access.Passwords;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.rest.BearerTokens;
import io.relais.runtime.problem.ApiException;
import java.time.Instant;
import java.util.Base64;
import java.util.NavigableSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// The accounts that can sign in to the API.
///
/// Owner: any thread. The accounts are kept in the store. Limits: at most [#WAITING_MAX] sign-ins
/// can wait, and one address can use only a share of these slots.
public final class Accounts {
  /// The name of the first account on a new node.
  public static final String FIRST = "admin";

  public static final String FIRST_PASSWORD = "public";

  /// The maximum number of sign-ins that can wait for their password check. One address may use
  /// half of this number, which is more than the number of connections that it may open. So even if
  /// an attacker and other users share a proxy's address, the attacker's guesses cannot fill that
  /// address's share.
  private static final int WAITING_MAX = 400;

  private static final int PASSWORD_BYTES = 18;

  public record Stored(Role role, String passwordHash, Instant createdAt) {
    @Override
    public String toString() {
      return "Stored[" + role + "]";
    }
  }

  /// A placeholder for the first account until its password has been set.
  public static final Stored NEW = new Stored(Role.ADMINISTRATOR, "", Instant.EPOCH);

  private final DocumentCollection<Stored> accounts;

  /// The time at which each account's password was last set, or the account was removed.
  private final DocumentCollection<Instant> changes;

  private final Passwords passwords;
  private final FairBudget waiting = new FairBudget(WAITING_MAX);

  public Accounts(Administration broker, Passwords passwords) {
    this.accounts = new DocumentCollection<>(broker, "accounts", Stored.class);
    this.changes = new DocumentCollection<>(broker, "password-changes", Instant.class);
    this.passwords = passwords;
  }

  /// Whether no account exists, because nobody has set a password yet.
  public boolean isFresh() {
    return accounts.isEmpty();
  }

  public @Nullable Stored get(String username) {
    return accounts.get(username);
  }

  /// Returns the account's password hash, or an empty string if the account does not exist. The
  /// hash changes whenever the password is set, even to the same value.
  public String passwordHash(String username) {
    Stored account = accounts.get(username);
    return account == null ? "" : account.passwordHash();
  }

  public NavigableSet<String> names() {
    return accounts.ids();
  }

  /// @param address the network address of the person who signs in
  /// @return the account, or null if it does not exist or the password is wrong
  public @Nullable Stored signIn(String address, String username, String password) {
    if (password.length() > Passwords.LENGTH_MAX) {
      return null;
    }
    if (!waiting.take(address, 1)) {
      throw ApiException.unavailable("Too many sign-ins are waiting; try again");
    }
    Stored account = accounts.get(username);
    String hash = account == null ? null : account.passwordHash();
    var passwordCheck = new FutureTask<>(() -> passwords.matches(username, password, hash));
    try {
      if (!passwords.execute(address, passwordCheck)) {
        throw ApiException.unavailable("The node is stopping");
      }
      // Wait without a timeout, because the queue of password checks is bounded. With a timeout, an
      // attacker who keeps the queue long could make a real user's sign-ins fail.
      return passwordCheck.get() ? account : null;
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      throw ApiException.unavailable("The node is stopping");
    } catch (ExecutionException e) {
      throw new IllegalStateException("The password cannot be checked", e.getCause());
    } finally {
      passwordCheck.cancel(false);
      waiting.giveBack(address, 1);
    }
  }

  /// @return false if the account already exists
  public boolean create(String username, Role role, String password, Instant now) {
    return accounts.create(username, new Stored(role, Passwords.hash(password), now));
  }

  public void change(String username, Stored account, Role role, @Nullable String password) {
    String hash = password == null ? account.passwordHash() : Passwords.hash(password);
    if (password != null) {
      changes.putLater(username, Instant.now());
    }
    accounts.put(username, new Stored(role, hash, account.createdAt()));
  }

  /// Whether the account's password was set, or the account removed, after the given time. A change
  /// with a future timestamp is ignored, because it comes from a wrong clock.
  boolean hasChangedSince(String username, Instant time) {
    Instant changed = changes.get(username);
    return changed != null && changed.isAfter(time) && changed.isBefore(Instant.now());
  }

  /// Sets the password hash of an account. If the account does not exist, creates it as an
  /// administrator.
  void reset(String username, String passwordHash, Instant requestedAt) {
    changes.putLater(username, requestedAt);
    Stored old = accounts.get(username);
    accounts.put(
        username,
        old == null
            ? new Stored(Role.ADMINISTRATOR, passwordHash, Instant.now())
            : new Stored(old.role(), passwordHash, old.createdAt()));
  }

  public static String randomPassword() {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(BearerTokens.randomBytes(PASSWORD_BYTES));
  }

  public boolean drop(String username) {
    changes.putLater(username, Instant.now());
    return accounts.drop(username);
  }

  /// Whether this account is the only administrator.
  public boolean isLastAdministrator(String username) {
    Stored account = accounts.get(username);
    return account != null
        && account.role() == Role.ADMINISTRATOR
        && names().stream()
            .filter(name -> !name.equals(username))
            .map(accounts::get)
            .noneMatch(other -> other != null && other.role() == Role.ADMINISTRATOR);
  }
}
