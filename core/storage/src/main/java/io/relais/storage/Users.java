package io.relais.storage;

import io.relais.storage.table.ByteReader;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListMap;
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

  private static final int OVERHEAD_BYTES = 200;
  private static final int GROUP_BYTES = 40;

  private final ConcurrentSkipListMap<String, Kept> byName = new ConcurrentSkipListMap<>();
  private final Batch batch;
  private final Usage usage;
  private final Effects effects;
  private long bytes; // accessed only by the applier

  Users(Batch batch, Usage usage, Effects effects) {
    this.batch = batch;
    this.usage = usage;
    this.effects = effects;
  }

  void restore(Restoration tables) {
    tables.each(
        Keys.USER,
        "users",
        (key, value) -> keep(Restoration.text(key), Records.user(new ByteReader(value))));
  }

  /// @return null if the user does not exist
  public @Nullable String passwordHash(String username) {
    Kept user = byName.get(username);
    return user == null ? null : user.passwordHash();
  }

  /// @return the groups in their original order; empty if the user does not exist
  public List<String> groups(String username) {
    Kept user = byName.get(username);
    return user == null ? List.of() : user.groups();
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
        : put(c.username(), new Kept(c.passwordHash(), c.groups()));
  }

  Outcome change(Command.ChangeUser c) {
    Kept before = byName.get(c.username());
    if (before == null || c.ofHash() != null && !c.ofHash().equals(before.passwordHash())) {
      return new Outcome.Found(false);
    }
    return put(
        c.username(),
        new Kept(
            c.passwordHash() == null ? before.passwordHash() : c.passwordHash(),
            c.groups() == null ? before.groups() : c.groups()));
  }

  private Outcome put(String username, Kept user) {
    Kept before = byName.get(username);
    if (!hasRoomFor(growth(username, user))) {
      return Usage.noMemoryFor("users");
    }
    keep(username, user);
    Keys.text(batch.key, Keys.USER, username);
    Records.user(batch.value.clear(), user);
    batch.put();
    if (before != null && !before.groups().equals(user.groups())) {
      effects.userChanged(username);
    }
    return new Outcome.Found(before != null);
  }

  long growth(String username, Kept user) {
    Kept before = byName.get(username);
    return Math.max(0, user.bytes(username) - (before == null ? 0 : before.bytes(username)));
  }

  boolean hasRoomFor(long extraBytes) {
    return extraBytes == 0 || bytes + extraBytes <= usage.limits().userBytes();
  }

  private void keep(String username, Kept user) {
    Kept before = byName.put(username, user);
    bytes += user.bytes(username) - (before == null ? 0 : before.bytes(username));
  }

  Outcome drop(Command.DropUser c) {
    Kept before = byName.remove(c.username());
    if (before == null) {
      return new Outcome.Found(false);
    }
    bytes -= before.bytes(c.username());
    Keys.text(batch.key, Keys.USER, c.username());
    batch.delete();
    effects.userChanged(c.username());
    return new Outcome.Found(true);
  }
}
