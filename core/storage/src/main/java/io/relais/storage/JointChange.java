package io.relais.storage;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Applies one [Command.Together], which atomically changes several users and documents (stored
/// objects such as API keys). The memory limits are checked first. That check ignores the memory
/// that the changes free, so no change can fail after the check, whatever their order.
///
/// Owner: the applier.
final class JointChange {
  private final Users users;
  private final Documents documents;
  private final Map<String, Long> growthByCollection = new TreeMap<>();
  private long growthOfUsers;
  private boolean isAsExpected = true;

  JointChange(Users users, Documents documents) {
    this.users = users;
    this.documents = documents;
  }

  Outcome apply(List<Command> changes) {
    List<Runnable> steps = changes.stream().map(this::prepare).toList();
    if (!isAsExpected) {
      return new Outcome.Found(false);
    }
    if (!users.hasRoomFor(growthOfUsers)) {
      return Usage.noMemoryFor("users");
    }
    for (Map.Entry<String, Long> growth : growthByCollection.entrySet()) {
      if (documents.bytes(growth.getKey()) + growth.getValue() > documents.collectionBytesMax()) {
        return Usage.noMemoryFor("documents in '" + growth.getKey() + "'");
      }
    }
    steps.forEach(Runnable::run);
    return new Outcome.Found(true);
  }

  private Runnable prepare(Command change) {
    return switch (change) {
      case Command.PutUser c -> {
        growthOfUsers += users.growth(c.username(), new Users.Kept(c.passwordHash(), c.groups()));
        yield () -> users.put(c);
      }
      case Command.PutDocument c -> {
        isAsExpected &= replaced(c.collection(), c.id(), c.content()) == null || !c.isNew();
        yield () -> documents.put(c);
      }
      case Command.ReplaceDocument c -> {
        isAsExpected &= c.expected().equals(replaced(c.collection(), c.id(), c.content()));
        yield () -> documents.replace(c);
      }
      case Command.DropUser c -> () -> users.drop(c);
      case Command.DropDocument c -> () -> documents.drop(c);
      default ->
          throw new IllegalArgumentException(change.getClass() + " cannot be applied with others");
    };
  }

  /// Returns a document's current content, or null if it does not exist. If the new content is
  /// larger, adds the difference to `growthByCollection` for the memory check.
  private @Nullable String replaced(String collection, String id, String content) {
    String before = documents.get(collection, id);
    long growth = Documents.bytes(id, content) - Documents.bytes(id, before);
    if (growth > 0) {
      growthByCollection.merge(collection, growth, Long::sum);
    }
    return before;
  }
}
