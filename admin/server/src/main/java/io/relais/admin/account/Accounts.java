package io.relais.admin.account;

import io.relais.api.Role;
import io.relais.broker.Administration;
import io.relais.broker.access.FairBudget;
import io.relais.broker.access.Passwords;
import io.relais.broker.control.DocumentCollection;
import io.relais.rest.BearerTokens;
import io.relais.runtime.problem.ApiException;
import java.time.Instant;
import java.util.Base64;
import java.util.NavigableSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// The accounts of the API.
///
/// Owner: any thread. The accounts are in the state. Limits: [#WAITING_MAX] sign-ins can wait, and
/// each address may use a part of them.
public final class Accounts {
  /// The first account of a new node.
  public static final String FIRST = "admin";

  public static final String FIRST_PASSWORD = "public";

  /// One address may use half of them. This is more than its maximum number of connections. So
  /// password guesses from an address cannot block other users behind the same proxy.
  private static final int WAITING_MAX = 400;

  private static final int PASSWORD_BYTES = 18;

  public record Stored(Role role, String passwordHash, Instant createdAt) {
    @Override
    public String toString() {
      return "Stored[" + role + "]";
    }
  }

  /// Stands for the first account until somebody has set its password.
  public static final Stored NEW = new Stored(Role.ADMINISTRATOR, "", Instant.EPOCH);

  private final DocumentCollection<Stored> shelf;

  /// When each account last got a password, or was removed.
  private final DocumentCollection<Instant> changes;

  private final Passwords passwords;
  private final FairBudget waiting = new FairBudget(WAITING_MAX);

  public Accounts(Administration broker, Passwords passwords) {
    this.shelf = new DocumentCollection<>(broker, "accounts", Stored.class);
    this.changes = new DocumentCollection<>(broker, "password-changes", Instant.class);
    this.passwords = passwords;
  }

  /// Whether nobody has set a password yet.
  public boolean isFresh() {
    return shelf.isEmpty();
  }

  public @Nullable Stored get(String username) {
    return shelf.get(username);
  }

  /// Changes with the password, even if the new one is the same. Empty: there is no such account.
  public String passwordHash(String username) {
    Stored account = shelf.get(username);
    return account == null ? "" : account.passwordHash();
  }

  public NavigableSet<String> names() {
    return shelf.ids();
  }

  /// @param address of the person who signs in
  /// @return null if the account does not exist or the password is wrong
  public @Nullable Stored signIn(String address, String username, String password) {
    if (password.length() > Passwords.LENGTH_MAX) {
      return null;
    }
    if (!waiting.take(address, 1)) {
      throw ApiException.unavailable("Too many sign-ins are waiting; try again");
    }
    Stored account = shelf.get(username);
    String hash = account == null ? null : account.passwordHash();
    var passwordCheck = new FutureTask<>(() -> passwords.matches(username, password, hash));
    try {
      if (!passwords.execute(address, passwordCheck)) {
        throw ApiException.unavailable("The node is stopping");
      }
      // The queue limits this wait. With a time limit, guesses could keep a user out.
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
    return shelf.create(username, new Stored(role, Passwords.hash(password), now));
  }

  public void change(String username, Stored account, Role role, @Nullable String password) {
    String hash = password == null ? account.passwordHash() : Passwords.hash(password);
    if (password != null) {
      changes.putLater(username, Instant.now());
    }
    shelf.put(username, new Stored(role, hash, account.createdAt()));
  }

  /// A change in the future does not count, because a clock was wrong then.
  boolean hasChangedSince(String username, Instant time) {
    Instant changed = changes.get(username);
    return changed != null && changed.isAfter(time) && changed.isBefore(Instant.now());
  }

  /// An account that does not exist becomes an administrator.
  void reset(String username, String passwordHash, Instant requestedAt) {
    changes.putLater(username, requestedAt);
    Stored old = shelf.get(username);
    shelf.put(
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
    return shelf.drop(username);
  }

  /// Whether there is no other administrator.
  public boolean isLastAdministrator(String username) {
    Stored account = shelf.get(username);
    return account != null
        && account.role() == Role.ADMINISTRATOR
        && names().stream()
            .filter(name -> !name.equals(username))
            .map(shelf::get)
            .noneMatch(other -> other != null && other.role() == Role.ADMINISTRATOR);
  }
}
