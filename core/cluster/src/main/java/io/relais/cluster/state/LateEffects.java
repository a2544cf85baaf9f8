package io.relais.cluster.state;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Effects;
import io.relais.storage.Message;
import io.relais.storage.QueueEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Receives the store's notifications ([Effects]), and forwards them to the broker once it is
/// ready. No clients are connected before then, so only notifications about the queues of shared
/// subscriptions matter. They are remembered until the broker is ready.
///
/// Owner: the owner of the state.
public final class LateEffects implements Effects {
  private @Nullable Effects target;
  private long applied;
  private final Map<SubscriptionFilter, Long> queues = new LinkedHashMap<>();
  private final Map<SubscriptionFilter, Long> orphans = new LinkedHashMap<>();

  /// Passes the remembered notifications from the store to `to`, and forwards all later ones to it.
  public void begin(Effects to) {
    target = to;
    to.applied(applied);
    queues.forEach(to::sharedQueueBegan);
    orphans.forEach(to::sharedQueueOrphaned);
    queues.clear();
    orphans.clear();
  }

  @Override
  public void queued(String clientId, long epoch, QueueEntry entry) {
    if (target != null) {
      target.queued(clientId, epoch, entry);
    }
  }

  @Override
  public void offered(SubscriptionFilter filter, QueueEntry entry) {
    if (target != null) {
      target.offered(filter, entry);
    }
  }

  @Override
  public void putBack(SubscriptionFilter filter, boolean isContinued) {
    if (target != null) {
      target.putBack(filter, isContinued);
    }
  }

  @Override
  public void sharedQueueBegan(SubscriptionFilter filter, long queue) {
    if (target != null) {
      target.sharedQueueBegan(filter, queue);
    } else {
      queues.put(filter, queue);
    }
  }

  @Override
  public void sharedQueueOrphaned(SubscriptionFilter filter, long below) {
    if (target != null) {
      target.sharedQueueOrphaned(filter, below);
    } else {
      orphans.put(filter, below);
    }
  }

  @Override
  public void sharedQueueEnded(SubscriptionFilter filter) {
    if (target != null) {
      target.sharedQueueEnded(filter);
    } else {
      queues.remove(filter);
      orphans.remove(filter);
    }
  }

  @Override
  public void dropped(String clientId, Message message, DropReason reason) {
    if (target != null) {
      target.dropped(clientId, message, reason);
    }
  }

  @Override
  public void published(Message message, List<SubscriptionFilter> groups) {
    if (target != null) {
      target.published(message, groups);
    }
  }

  @Override
  public void publishedElsewhere(
      long position,
      Message message,
      List<SubscriptionFilter> chosen,
      Predicate<SubscriptionFilter> unknown) {
    if (target != null) {
      target.publishedElsewhere(position, message, chosen, unknown);
    }
  }

  @Override
  public void entrusted(long position, Message message, List<Command.Served> served) {
    if (target != null) {
      target.entrusted(position, message, served);
    }
  }

  @Override
  public void onEntry(String node, boolean isOwn) {
    if (target != null) {
      target.onEntry(node, isOwn);
    }
  }

  @Override
  public void taken(String clientId, long epoch) {
    if (target != null) {
      target.taken(clientId, epoch);
    }
  }

  @Override
  public void ended(String clientId) {
    if (target != null) {
      target.ended(clientId);
    }
  }

  @Override
  public void userChanged(String username) {
    if (target != null) {
      target.userChanged(username);
    }
  }

  @Override
  public void documentChanged(String collection) {
    if (target != null) {
      target.documentChanged(collection);
    }
  }

  @Override
  public void replayStreamsChanged() {
    if (target != null) {
      target.replayStreamsChanged();
    }
  }

  @Override
  public boolean isFull() {
    return target != null && target.isFull();
  }

  @Override
  public void flush() {
    if (target != null) {
      target.flush();
    }
  }

  @Override
  public void applied(long position) {
    applied = position;
    if (target != null) {
      target.applied(position);
    }
  }
}
