package io.relais.connectors.permissions;

import io.relais.broker.access.BackgroundCheck;
import io.relais.broker.access.Client;
import io.relais.broker.access.NamedPolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.protocol.DelayedTopic;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Queries the permission sources in order, until one allows or denies. If a source fails, the
/// check fails and later sources are not queried, because they might allow what the failed source
/// would have denied.
///
/// A permission may have been granted since a source's response was cached. So before a waiting
/// client is denied, the cached responses that led to the denial are refreshed.
///
/// @param noMatch the decision that applies if no source allows or denies
public record SourcesPolicy(List<CachedPermissions> sources, Policy.Verdict noMatch)
    implements Policy {
  @Override
  public Verdict mayConnect(Client client, Consumer<Verdict> later) {
    return Verdict.ALLOW;
  }

  @Override
  public Verdict mayPublish(
      Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
    return evaluate(new TopicQuestion(client, true, DelayedTopic.inner(topic), qos, retain), later);
  }

  @Override
  public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
    return evaluate(new TopicQuestion(client, false, filter, qos, false), later);
  }

  private Verdict evaluate(TopicQuestion query, Consumer<Verdict> later) {
    var lookup = new Lookup(query, later);
    return query.client().grant().rules() != null
        ? lookup.decidedBy(
            "the acl from the client's login, which replaces authorization.sources,", Verdict.ALLOW)
        : lookup.evaluate(0);
  }

  /// The progress of one query through the sources.
  ///
  /// Owner: one thread at a time.
  private final class Lookup {
    private final TopicQuestion query;
    private final Consumer<Verdict> later;
    private final boolean isBackground;
    private boolean mayRefresh;
    private int cachedSources; // a bit for each source whose response came from its cache

    Lookup(TopicQuestion query, Consumer<Verdict> later) {
      this.query = query;
      this.later = later;
      isBackground = later instanceof BackgroundCheck;
      mayRefresh = !isBackground;
    }

    Verdict evaluate(int index) {
      if (index == sources.size()) {
        return conclude("no source has a rule for it, and authorization.no-match", noMatch);
      }
      CachedPermissions source = sources.get(index);
      CompletableFuture<Permissions> cached = source.peek(query);
      if (cached != null && cached.isDone()) {
        cachedSources |= 1 << index;
        return decide(index, cached);
      }
      if (BackgroundCheck.CACHE_ONLY.equals(later)) {
        return Verdict.FAILED;
      }
      CompletableFuture<Permissions> response = source.getOrRequest(query, isBackground);
      return after(response, () -> decide(index, response));
    }

    private Verdict decide(int index, CompletableFuture<Permissions> response) {
      String name = sources.get(index).name();
      if (response.isCompletedExceptionally()) {
        return decidedBy(name + " (" + response.exceptionNow().getMessage() + ")", Verdict.FAILED);
      }
      return switch (response.resultNow().decide(query)) {
        case ALLOW -> conclude(name, Verdict.ALLOW);
        case DENY -> conclude(name, Verdict.DENY);
        case IGNORE -> evaluate(index + 1);
      };
    }

    private Verdict conclude(String source, Verdict verdict) {
      if (verdict != Verdict.DENY || !mayRefresh) {
        return decidedBy(source, verdict);
      }
      mayRefresh = false;
      CompletableFuture<?>[] refreshes =
          IntStream.range(0, sources.size())
              .filter(index -> (cachedSources & (1 << index)) != 0)
              .mapToObj(index -> sources.get(index).refresh(query))
              .filter(Objects::nonNull)
              .toArray(CompletableFuture<?>[]::new);
      return refreshes.length == 0
          ? decidedBy(source, verdict)
          : after(CompletableFuture.allOf(refreshes), () -> evaluate(0));
    }

    private Verdict after(CompletableFuture<?> awaited, Supplier<Verdict> next) {
      if (awaited.isDone()) {
        return next.get();
      }
      var unused =
          awaited.whenComplete(
              (result, failure) -> {
                Verdict verdict = next.get();
                if (verdict != Verdict.LATER) {
                  later.accept(verdict);
                }
              });
      return Verdict.LATER;
    }

    Verdict decidedBy(String source, Verdict verdict) {
      if (later instanceof NamedPolicy.Asker asker) {
        asker.source().accept(source);
      }
      return verdict;
    }
  }
}
