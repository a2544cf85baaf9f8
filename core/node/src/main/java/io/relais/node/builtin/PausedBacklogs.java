package io.relais.node.builtin;

import static java.util.Objects.requireNonNull;

import io.relais.api.PausedBacklog;
import io.relais.broker.Broker;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.connectors.BridgeBacklogs;
import io.relais.connectors.BridgeRecord;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import io.relais.storage.KeptQueue;
import io.relais.storage.KeptSession;
import io.relais.storage.Outcome;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the messages that the store keeps for rules, destinations, bridges, queues, streams and
/// webhooks that are no longer in the configuration.
///
/// Owner: any thread.
record PausedBacklogs(Administration broker, RunningConfiguration running) {
  static final String RULE = "rule";

  /// @param discard deletes the messages, and returns their number. It blocks
  record Found(PausedBacklog backlog, LongSupplier discard) {}

  CompletableFuture<List<Found>> find() {
    return bridges()
        .thenCombine(
            queues(),
            (bridges, queues) ->
                Stream.of(streams(), bridges, queues).flatMap(List::stream).toList());
  }

  /// Deletes the paused backlogs of one entry, and returns the number of their messages. It blocks.
  ///
  /// @param kind the kind of a [PausedBacklog], or `sink` for that destination of all rules
  /// @param destination null for all destinations of a rule
  /// @param filter null for all queues with this name
  long discard(String kind, String name, @Nullable String destination, @Nullable String filter) {
    List<Found> chosen =
        BrokerAnswers.await(find()).stream()
            .filter(found -> isNamed(found.backlog(), kind, name))
            .filter(
                found -> destination == null || destination.equals(found.backlog().destination()))
            .filter(found -> filter == null || filter.equals(found.backlog().filter()))
            .toList();
    if (chosen.isEmpty()) {
      throw ApiException.notFound(
          "There is no paused backlog of the %s '%s'; see 'relais ctl backlogs'. To delete a backlog, first remove its entry from the configuration. In a cluster, no node may have it, so start or remove the nodes that are down"
              .formatted(kind, name));
    }
    return chosen.stream().mapToLong(found -> found.discard().getAsLong()).sum();
  }

  private static boolean isNamed(PausedBacklog backlog, String kind, String name) {
    return kind.equals("sink")
        ? name.equals(backlog.destination())
        : kind.equals(backlog.kind()) && name.equals(backlog.name());
  }

  private List<Found> streams() {
    List<Found> found = new ArrayList<>();
    for (Streams streams : List.of(broker.store().streams(), broker.store().replayStreams())) {
      for (StreamState stream : streams.all()) {
        for (String follower : stream.paused()) {
          found.add(new Found(describe(stream, follower), () -> discard(stream, follower)));
        }
      }
    }
    return found;
  }

  private static PausedBacklog describe(StreamState stream, String follower) {
    String prefix = Streams.prefixOf(stream.name());
    String kind =
        switch (prefix) {
          case "" -> RULE;
          case Streams.REPLAY -> "stream";
          default -> prefix.substring(1, prefix.length() - 1);
        };
    long messages = stream.waiting(follower);
    return new PausedBacklog(
        kind,
        stream.name().substring(prefix.length()),
        prefix.isEmpty() ? follower.replace("$", "") : null,
        null,
        messages,
        stream.bytesOf(messages));
  }

  private long discard(StreamState stream, String follower) {
    Outcome outcome =
        BrokerAnswers.await(broker.submit(new Command.DiscardBacklog(stream.id(), follower)));
    if (outcome instanceof Outcome.Refused refused) {
      throw ApiException.unavailable(refused.why());
    }
    // The backlog may have been resumed or deleted in the meantime.
    return outcome instanceof Outcome.Discarded(long messages) ? messages : 0;
  }

  private CompletableFuture<List<Found>> bridges() {
    // A node that has rejected the stored settings does not know which bridges are configured.
    List<String> clientIds =
        running.rejectionReason() != null
            ? List.of()
            : new BridgeBacklogs(broker)
                .sessionsOfOthers(running.configuration().bridges().keySet());
    return clientIds.isEmpty()
        ? CompletableFuture.completedFuture(List.of())
        : broker
            .clients()
            .keptSessions(clientIds)
            .thenApply(
                sessions ->
                    sessions.values().stream()
                        .filter(session -> session.queuedMessages() > 0 && session.owner() == null)
                        .map(this::bridge)
                        .toList());
  }

  private Found bridge(KeptSession session) {
    String name = session.clientId().substring(Broker.BRIDGE_PREFIX.length());
    return new Found(
        new PausedBacklog(
            "bridge", name, null, null, session.queuedMessages(), session.queuedBytes()),
        () -> {
          var unused = BrokerAnswers.await(broker.clients().disconnect(session.clientId(), true));
          var unused2 =
              BrokerAnswers.found(
                  broker.submit(new Command.DropDocument(BridgeRecord.COLLECTION, name)));
          return session.queuedMessages();
        });
  }

  private CompletableFuture<List<Found>> queues() {
    if (!broker.store().durable().hasPausedQueues()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return broker
        .queues()
        .list()
        .thenApply(
            queues ->
                queues.stream()
                    .filter(queue -> queue.messages() > 0)
                    .filter(queue -> broker.store().durable().isPaused(queue.filter()))
                    .map(this::queue)
                    .toList());
  }

  private Found queue(KeptQueue queue) {
    return new Found(
        new PausedBacklog(
            "queue",
            requireNonNull(queue.filter().group()),
            null,
            queue.filter().filter(),
            queue.messages(),
            queue.bytes()),
        () -> {
          BrokerAnswers.await(broker.queues().delete(queue.filter()));
          return queue.messages();
        });
  }
}
