package io.relais.broker.access;

import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.Map;

/// A cache of passwords that have matched a slow hash, so that the next login can skip the slow
/// check. Each entry is a keyed hash of the password together with the stored hash, so it becomes
/// invalid as soon as the user's hash is changed or the user is removed.
///
/// Owner: guarded by the monitor of `byUser`. Limits: beyond [#USERS_MAX] users, the user with the
/// least recent login is evicted.
public final class RememberedPasswords {
  private static final int USERS_MAX = 200_000;

  private final KeyedHash keyed = new KeyedHash();
  private final Map<Long, byte[]> byUser;

  public RememberedPasswords() {
    this(USERS_MAX);
  }

  RememberedPasswords(int usersMax) {
    byUser =
        new LinkedHashMap<>(16, 0.75f, true) {
          @Override
          protected boolean removeEldestEntry(Map.Entry<Long, byte[]> eldest) {
            return size() > usersMax;
          }
        };
  }

  public void add(String username, String hash, String password) {
    long user = keyed.shortOf(username);
    byte[] proof = keyed.of(hash, password);
    synchronized (byUser) {
      byUser.put(user, proof);
    }
  }

  public boolean has(String username, String hash, String password) {
    long user = keyed.shortOf(username);
    byte[] proof = keyed.of(hash, password);
    synchronized (byUser) {
      return MessageDigest.isEqual(proof, byUser.get(user));
    }
  }
}
