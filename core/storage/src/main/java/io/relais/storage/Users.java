package io.relais.storage;

import io.relais.storage.table.ByteReader;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The stored users, with their password hashes and groups.
///
/// Owner: the applier. Any thread may read them. Limits: [StoreLimits#userBytes] for all users
/// together.
public final class Users {
  public record Kept(String passwordHash, List<String> groups) {
    public Kept {
      groups = List.copyOf(groups);
    }

    long bytes(String username) {
      long sum = (long) OVERHEAD_BYTES + username.length() + passwordHash.length();
      for (String group : groups) {
        sum += GROUP_BYTES + group.length();
      }
      return sum;
    }
  }

  /// The password of a user.
  ///
  /// @param originalHash identifies the password: its hash when it was set, or when the node
  ///   started. Rehashing does not change this value. It is only compared with the logins of this
  ///   node's clients, so it is not stored and may differ between nodes
  public record Password(String hash, String originalHash) {
    @Override
    public String toString() {
      return "Password"; // keeps the hashes out of logs
    }
  }

  private record Entry(Kept user, String originalHash) {}

  private static final int OVERHEAD_BYTES = 200;
  private static final int GROUP_BYTES = 40;

  private final ConcurrentSkipListMap<String, Entry> byName = new ConcurrentSkipListMap<>();
  private final Batch batch;
  private final Usage usage;
  private final Effects effects;
  private long bytes; // accessed only by the applier
  private final AtomicLong groupChanges = new AtomicLong();

  Users(Batch batch, Usage usage, Effects effects) {
    this.batch = batch;
    this.usage = usage;
    this.effects = effects;
  }

  void restore(Restoration tables) {
    tables.each(
        Keys.USER,
        "users",
        (key, value) -> {
          Kept user = Records.user(new ByteReader(value));
          keep(Restoration.text(key), new Entry(user, user.passwordHash()));
        });
  }

  private @Nullable Kept find(String username) {
    Entry entry = byName.get(username);
    return entry == null ? null : entry.user;
  }

  /// @return null if the user does not exist
  public @Nullable Password password(String username) {
    Entry entry = byName.get(username);
    return entry == null ? null : new Password(entry.user.passwordHash(), entry.originalHash);
  }

  /// @return null if the user does not exist
  public @Nullable String passwordHash(String username) {
    Kept user = find(username);
    return user == null ? null : user.passwordHash();
  }

  /// @return the groups in their original order; empty if the user does not exist
  public List<String> groups(String username) {
    Kept user = find(username);
    return user == null ? List.of() : user.groups();
  }

  /// A number that increases whenever a user's groups change.
  public long groupChanges() {
    return groupChanges.get();
  }

  /// A live view of all names, sorted.
  public NavigableSet<String> names() {
    return Collections.unmodifiableNavigableSet(byName.navigableKeySet());
  }

  public boolean isEmpty() {
    return byName.isEmpty();
  }

  Outcome put(Command.PutUser c) {
    return c.isNew() && byName.containsKey(c.username())
        ? new Outcome.Found(true)
        : put(c.username(), new Kept(c.passwordHash(), c.groups()), false);
  }

  Outcome change(Command.ChangeUser c) {
    Kept before = find(c.username());
    if (before == null || c.ofHash() != null && !c.ofHash().equals(before.passwordHash())) {
      return new Outcome.Found(false);
    }
    return put(
        c.username(),
        new Kept(
            c.passwordHash() == null ? before.passwordHash() : c.passwordHash(),
            c.groups() == null ? before.groups() : c.groups()),
        c.ofHash() != null);
  }

  private Outcome put(String username, Kept user, boolean isRehash) {
    Entry before = byName.get(username);
    if (!hasRoomFor(growth(username, user))) {
      return Usage.noMemoryFor("users");
    }
    String hash = user.passwordHash();
    String originalHash =
        before != null && (isRehash || hash.equals(before.user.passwordHash()))
            ? before.originalHash
            : hash;
    keep(username, new Entry(user, originalHash));
    if (before != null && !before.user.groups().equals(user.groups())) {
      groupChanges.incrementAndGet();
    }
    Keys.text(batch.key, Keys.USER, username);
    Records.user(batch.value.clear(), user);
    batch.put();
    if (before != null
        && (!before.originalHash.equals(originalHash)
            || !before.user.groups().equals(user.groups()))) {
      effects.userChanged(username);
    }
    return new Outcome.Found(before != null);
  }

  long growth(String username, Kept user) {
    Kept before = find(username);
    return Math.max(0, user.bytes(username) - (before == null ? 0 : before.bytes(username)));
  }

  boolean hasRoomFor(long extraBytes) {
    return extraBytes == 0 || bytes + extraBytes <= usage.limits().userBytes();
  }

  private void keep(String username, Entry entry) {
    Entry before = byName.put(username, entry);
    bytes += entry.user.bytes(username) - (before == null ? 0 : before.user.bytes(username));
  }

  Outcome drop(Command.DropUser c) {
    Entry before = byName.remove(c.username());
    if (before == null) {
      return new Outcome.Found(false);
    }
    bytes -= before.user.bytes(c.username());
    Keys.text(batch.key, Keys.USER, c.username());
    batch.delete();
    effects.userChanged(c.username());
    return new Outcome.Found(true);
  }
}
