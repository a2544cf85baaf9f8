package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.storage.table.ByteReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The filters of `$exclusive/` subscriptions, each with the one client that holds it.
///
/// Owner: the applier.
final class ExclusiveFilters {
  private final Batch batch;
  private final Usage usage;
  private final Map<String, ExclusiveHolder> holders = new HashMap<>();

  ExclusiveFilters(Batch batch, Usage usage) {
    this.batch = batch;
    this.usage = usage;
  }

  void restore(Restoration tables) {
    tables.each(
        Keys.EXCLUSIVE,
        "",
        (key, value) -> {
          String filter = Restoration.text(key);
          holders.put(filter, ExclusiveHolder.read(new ByteReader(value)));
          usage.addExclusive(filter);
        });
  }

  Outcome take(Command.TakeExclusive c) {
    return take(c.filter(), new ExclusiveHolder(c.clientId(), c.node(), c.incarnation()))
        ? Outcome.DONE
        : new Outcome.Refused(
            ReasonCode.QUOTA_EXCEEDED,
            DropReason.NOT_AUTHORIZED,
            "Another client holds $exclusive/%s, or there is no memory for more"
                .formatted(c.filter()));
  }

  /// @return false if another client holds the filter, or if there is no memory for more
  boolean take(String filter, ExclusiveHolder holder) {
    ExclusiveHolder before = holders.get(filter);
    if (before == null ? !usage.hasHeapLeft() : !before.clientId().equals(holder.clientId())) {
      return false;
    }
    if (holders.put(filter, holder) == null) {
      usage.addExclusive(filter);
    }
    Keys.text(batch.key, Keys.EXCLUSIVE, filter);
    holder.write(batch.value.clear());
    batch.put();
    return true;
  }

  /// Releases a filter if the given client and session hold it.
  ///
  /// @param node the node to which the client is connected, or null if its session is persistent
  void free(String clientId, @Nullable String node, String filter) {
    ExclusiveHolder holder = holders.get(filter);
    if (holder != null
        && holder.clientId().equals(clientId)
        && Objects.equals(holder.node(), node)) {
      free(filter);
    }
  }

  /// Releases the filters that non-persistent sessions still hold from earlier runs of a node.
  void freeBefore(String node, long incarnation) {
    List<String> lost = new ArrayList<>();
    holders.forEach(
        (filter, holder) -> {
          if (node.equals(holder.node()) && holder.incarnation() < incarnation) {
            lost.add(filter);
          }
        });
    lost.forEach(this::free);
  }

  private void free(String filter) {
    holders.remove(filter);
    usage.removeExclusive(filter);
    Keys.text(batch.key, Keys.EXCLUSIVE, filter);
    batch.delete();
  }

  /// Adds the names of all nodes on which a non-persistent session holds an `$exclusive/` filter.
  void addNodes(Set<String> nodes) {
    for (ExclusiveHolder holder : holders.values()) {
      if (holder.node() != null) {
        nodes.add(holder.node());
      }
    }
  }
}
