package io.relais.admin.account;

import io.relais.api.Role;
import io.relais.api.Session;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.cluster.Store;
import io.relais.node.feature.SessionProvider;
import io.relais.rest.BearerTokens;
import io.relais.rest.Caller;
import io.relais.rest.QuorumCheck;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Manages API keys and the tokens of sign-in sessions. Each token or key has 256 random bits, and
/// only its hash is stored.
///
/// A node without a quorum cannot store a session, but an operator must still be able to sign in to
/// investigate. Such an unstored session works only on that node, until the node stops or the
/// account's password changes.
///
/// Owner: any thread. The hashes are kept in the store. Limits: [BearerTokens#SESSIONS_MAX] stored
/// sessions per account, and the same number of unstored sessions in total. At the limit, a new
/// session ends the oldest session.
public final class Tokens {
  private static final Duration LIFETIME = Duration.ofHours(24);

  /// The lifetime of a session whose user has chosen to stay signed in.
  private static final Duration LONG_LIFETIME = Duration.ofDays(30);

  /// The maximum number of "stay signed in" sessions per account. They expire last, so without this
  /// limit they could crowd out all other sessions.
  private static final int LONG_SESSIONS_MAX = 20;

  private static final int KEY_ID_BYTES = 8;
  private static final String KEY_PREFIX = "rk_";

  /// A session, stored under the hash of its token.
  ///
  /// @param first whether the user signed in with the default password `public`, and so must change
  ///   the password
  record StoredSession(String account, boolean first, Instant expiresAt) {}

  /// A sign-in session that exists only in this node's memory, so other nodes cannot end it.
  ///
  /// @param passwordHash the account's password hash at the time of the sign-in
  private record UnstoredSession(StoredSession session, String passwordHash) {}

  /// @param scopes the key's scopes, or null for an unscoped key
  public record StoredKey(
      String name,
      Role role,
      String hash,
      Instant createdAt,
      @Nullable Instant expiresAt,
      @Nullable List<String> scopes) {
    @Override
    public String toString() {
      return "StoredKey[%s, %s]".formatted(name, role);
    }
  }

  private final DocumentCollection<StoredSession> sessions;
  private final DocumentCollection<StoredKey> keys;
  private final Accounts accounts;
  private final KeyUses uses;
  private final KeyCreators creators;
  private final List<SessionProvider> providers;
  private final Store store;
  private final Map<String, UnstoredSession> unstoredSessions = new ConcurrentHashMap<>();

  public Tokens(Administration broker, Accounts accounts, List<SessionProvider> providers) {
    this.providers = providers;
    this.uses = new KeyUses(broker);
    this.store = broker.store();
    this.sessions = new DocumentCollection<>(broker, "sessions", StoredSession.class);
    this.keys = new DocumentCollection<>(broker, "keys", StoredKey.class);
    this.creators = new KeyCreators(broker, id -> key(id) != null);
    this.accounts = accounts;
  }

  /// @return null if the token is invalid or has expired
  public @Nullable Caller caller(String token, Instant now) {
    SessionProvider provider = providerOf(token);
    if (provider != null) {
      return provider.caller(token);
    }
    return token.startsWith(KEY_PREFIX) ? ofKey(token, now) : ofSession(token, now);
  }

  /// @param token a token or a token ID
  /// @return the external sign-in provider that issued the token, or null if the token belongs to a
  ///   Relais account or is an API key
  public @Nullable SessionProvider providerOf(String token) {
    return providers.stream().filter(provider -> provider.owns(token)).findFirst().orElse(null);
  }

  /// Returns the name of the provider through which people without an account can sign in, or null
  /// if there is none.
  public @Nullable String providerName() {
    return providers.stream()
        .map(SessionProvider::name)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private @Nullable Caller ofSession(String token, Instant now) {
    String id = BearerTokens.hash(token);
    StoredSession stored = sessions.get(id);
    StoredSession session = stored == null ? findUnstored(id) : stored;
    if (session == null || !now.isBefore(session.expiresAt())) {
      return null;
    }
    if (session.first()) {
      return accounts.isFresh()
          ? new Caller(
              session.account(), Role.ADMINISTRATOR, id, true, session.expiresAt(), null, null)
          : null;
    }
    Accounts.Stored account = accounts.get(session.account());
    return account == null
        ? null
        : new Caller(session.account(), account.role(), id, false, session.expiresAt(), null, null);
  }

  private @Nullable StoredSession findUnstored(String id) {
    UnstoredSession unstored = unstoredSessions.get(id);
    return unstored != null
            && unstored.passwordHash.equals(accounts.passwordHash(unstored.session.account()))
        ? unstored.session
        : null;
  }

  private @Nullable Caller ofKey(String token, Instant now) {
    int end = token.indexOf('_', KEY_PREFIX.length());
    if (end < 0) {
      return null;
    }
    String id = token.substring(KEY_PREFIX.length(), end);
    StoredKey key = keys.get(id);
    boolean valid =
        key != null
            && (key.expiresAt() == null || now.isBefore(key.expiresAt()))
            && MessageDigest.isEqual(
                key.hash().getBytes(StandardCharsets.US_ASCII),
                BearerTokens.hash(token).getBytes(StandardCharsets.US_ASCII));
    if (key == null || !valid) {
      return null;
    }
    uses.note(id, now);
    Set<String> scopes = key.scopes() == null ? null : Set.copyOf(key.scopes());
    return new Caller(Caller.KEY + key.name(), key.role(), "", false, key.expiresAt(), scopes, id);
  }

  /// @param staySignedIn whether the session lasts for [#LONG_LIFETIME]. Ignored for a sign-in with
  ///   the default password `public`. Also ignored if the session cannot be stored for lack of a
  ///   quorum, because other nodes could not revoke such a session
  public Session open(
      String account, Accounts.Stored stored, boolean first, boolean staySignedIn, Instant now) {
    String token = BearerTokens.random();
    String id = BearerTokens.hash(token);
    String passwordHash = stored.passwordHash();
    boolean canStore = store.hasQuorum();
    boolean isLong = staySignedIn && !first && canStore;
    var session = new StoredSession(account, first, now.plus(isLong ? LONG_LIFETIME : LIFETIME));
    if (!canStore) {
      addUnstored(id, new UnstoredSession(session, passwordHash));
    } else {
      makeRoom(account, isLong, now);
      sessions.put(id, session);
      // Check that the password has not changed during the sign-in. A password change ends only the
      // sessions that were already stored, so it could have missed this new session.
      if (!passwordHash.equals(accounts.passwordHash(account))) {
        sessions.drop(id);
        throw ApiException.unauthorized("The password has just changed; sign in again");
      }
    }
    return new Session(token, session.expiresAt(), stored.role(), first);
  }

  private synchronized void addUnstored(String id, UnstoredSession session) {
    if (unstoredSessions.size() >= BearerTokens.SESSIONS_MAX) {
      unstoredSessions.remove(
          Collections.min(
                  unstoredSessions.entrySet(),
                  Comparator.comparing(entry -> entry.getValue().session.expiresAt()))
              .getKey());
    }
    unstoredSessions.put(id, session);
  }

  /// Removes expired sessions, and the oldest ones of this account if there are too many.
  private void makeRoom(String account, boolean isLong, Instant now) {
    NavigableMap<Instant, String> accountSessions = new TreeMap<>();
    for (String id : List.copyOf(sessions.ids())) {
      StoredSession session = sessions.get(id);
      if (session != null && !now.isBefore(session.expiresAt())) {
        sessions.drop(id);
      } else if (session != null && session.account().equals(account)) {
        accountSessions.put(session.expiresAt(), id);
      }
    }
    NavigableMap<Instant, String> longSessions = accountSessions.tailMap(now.plus(LIFETIME), false);
    while (isLong && longSessions.size() >= LONG_SESSIONS_MAX) {
      sessions.drop(longSessions.pollFirstEntry().getValue());
    }
    while (accountSessions.size() >= BearerTokens.SESSIONS_MAX) {
      sessions.drop(accountSessions.pollFirstEntry().getValue());
    }
  }

  /// Called after a signed-in user has changed their password. If the user signed in with the
  /// default password `public`, the session is no longer restricted to changing the password. The
  /// session also lasts for at least [#LIFETIME] from now.
  public void promoteSession(String tokenId, String account, Instant now) {
    StoredSession before = sessions.get(tokenId);
    Instant renewed = now.plus(LIFETIME);
    Instant expiresAt =
        before != null && before.expiresAt().isAfter(renewed) ? before.expiresAt() : renewed;
    sessions.put(tokenId, new StoredSession(account, false, expiresAt));
    unstoredSessions.remove(tokenId);
  }

  public void close(String tokenId) throws InterruptedException {
    SessionProvider provider = providerOf(tokenId);
    if (provider != null) {
      QuorumCheck.require(store);
      provider.signOut(tokenId);
    } else if (unstoredSessions.remove(tokenId) == null) {
      QuorumCheck.require(store);
      sessions.drop(tokenId);
    }
  }

  /// Ends all sessions of an account except one.
  public void closeOthers(String account, String keptId) {
    unstoredSessions
        .entrySet()
        .removeIf(
            entry ->
                entry.getValue().session.account().equals(account)
                    && !entry.getKey().equals(keptId));
    for (String id : List.copyOf(sessions.ids())) {
      StoredSession session = sessions.get(id);
      if (session != null && session.account().equals(account) && !id.equals(keptId)) {
        sessions.drop(id);
      }
    }
  }

  // ---- keys

  public record Made(String id, String key, StoredKey stored) {}

  public Made createKey(
      String name,
      Role role,
      @Nullable Instant expiresAt,
      @Nullable List<String> scopes,
      Caller creator,
      Instant now) {
    String id = HexFormat.of().formatHex(BearerTokens.randomBytes(KEY_ID_BYTES));
    String key = KEY_PREFIX + id + "_" + BearerTokens.random();
    var stored = new StoredKey(name, role, BearerTokens.hash(key), now, expiresAt, scopes);
    creators.note(id, creator);
    keys.put(id, stored);
    // The API key that made this request may have just been revoked, along with the keys that it
    // created. That revocation could have missed the new key, so remove the new key here.
    if (creator.keyId() != null && key(creator.keyId()) == null) {
      dropKey(id);
      throw ApiException.unauthorized("Your API key has just been removed");
    }
    return new Made(id, key, stored);
  }

  public NavigableSet<String> keyIds() {
    return keys.ids();
  }

  public @Nullable StoredKey key(String id) {
    return keys.get(id);
  }

  /// Returns who created an API key, then who created that creator, and so on. See
  /// [KeyCreators#of].
  public List<String> creatorsOf(String id) {
    return creators.of(id);
  }

  /// Returns the IDs of the keys that the given key or account created, directly or indirectly.
  public NavigableSet<String> keysOf(String creator) {
    return keys.ids().stream()
        .filter(id -> creators.of(id).contains(creator))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// @return null if no use of this key is known
  public @Nullable Instant lastUse(String id) {
    return uses.last(id);
  }

  public boolean dropKey(String id) {
    boolean existed = keys.drop(id);
    uses.keepOnly(keys.ids());
    creators.forget(id);
    return existed;
  }

  /// Returns the commands that store an already hashed key.
  ///
  /// @param key the key to store, or null to remove the key
  public List<Command> keyChange(String id, @Nullable StoredKey key, Caller creator) {
    return List.of(keys.change(id, key), creators.change(id, key == null ? null : creator));
  }
}
