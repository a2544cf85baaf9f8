package io.relais.node.feature;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.routing.Tap;
import io.relais.broker.settings.AckLevel;
import io.relais.protocol.Topics;
import io.relais.runtime.Clock;
import io.relais.storage.Message;
import io.relais.storage.State.RetainedPage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// In-memory message routing for testing features. Each `Tap`, a subscriber that is not a client,
/// receives messages on the publisher's thread.
public final class MemoryTaps implements Taps {
  private record Tapped(String filter, Tap tap) {}

  private record Retained(Message message, long millis) {}

  private final Clock clock;
  private final Set<Tapped> taps = new LinkedHashSet<>();
  private final NavigableMap<String, Retained> retained = new TreeMap<>();

  private long linksOpened;

  public MemoryTaps(Clock clock) {
    this.clock = clock;
  }

  public List<String> filters() {
    return taps.stream().map(Tapped::filter).toList();
  }

  /// Removes a retained message without notifying any subscriber, as if the message had expired.
  public void expire(String topic) {
    retained.remove(topic);
  }

  @Override
  public void tap(String filter, Tap tap) {
    taps.add(new Tapped(filter, tap));
  }

  @Override
  public void untap(String filter, Tap tap) {
    taps.remove(new Tapped(filter, tap));
  }

  @Override
  public CompletableFuture<RetainedPage> retained(
      String filter, @Nullable String after, int limit) {
    List<Retained> page =
        retained.tailMap(requireNonNullElse(after, ""), false).values().stream()
            .filter(entry -> Topics.matches(filter, entry.message.topic()))
            .limit(limit)
            .toList();
    return CompletableFuture.completedFuture(
        new RetainedPage(
            page.stream().map(Retained::message).toList(),
            page.stream().mapToLong(Retained::millis).toArray(),
            page.size() < limit ? null : page.getLast().message.topic()));
  }

  @Override
  public CompletableFuture<AckLevel> publish(Message message) {
    if (message.retain()) {
      retained.compute(
          message.topic(),
          (_, _) -> message.payload().length == 0 ? null : new Retained(message, clock.millis()));
    }
    taps.stream()
        .filter(tapped -> Topics.matches(tapped.filter, message.topic()))
        .forEach(tapped -> tapped.tap.offer(message));
    return CompletableFuture.completedFuture(AckLevel.RECEIVED);
  }

  public void openLink() {
    linksOpened++;
  }

  @Override
  public long linksOpened() {
    return linksOpened;
  }
}
