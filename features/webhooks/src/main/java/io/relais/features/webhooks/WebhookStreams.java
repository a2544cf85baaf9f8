package io.relais.features.webhooks;

import io.relais.broker.administration.BacklogNames;
import io.relais.broker.administration.StreamFilters;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.connectors.Destination;
import io.relais.protocol.Mount;
import io.relais.runtime.Worker;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the store keep a stream for each webhook that sends `message.published`. The store pauses
/// the stream of a webhook that has left the configuration, and keeps its messages.
///
/// Owner: any thread; the state is guarded by this object's lock, which the applier never takes.
final class WebhookStreams implements AutoCloseable {
  /// The name of the only reader of each stream.
  static final String FOLLOWER = "webhook";

  private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);
  private static final String PREFIX = "$webhook/";

  /// The documents with the [BacklogNames#fingerprint] of each webhook, by stream name. They stay
  /// while there is a stream, or a set-aside message.
  private static final String DESTINATIONS = "webhook-destinations";

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final long RESPONSE_TIMEOUT_SECONDS = 10;

  private final Store store;
  private final Lane lane;
  private final StreamFilters storedFilters;
  private final Worker checks = Worker.platform("webhook-streams", this::poll);
  private volatile Map<String, WebhookSettings> webhooks = Map.of(); // by stream name
  private Map<String, String> filters = Map.of(); // one per line, by stream name
  private CountDownLatch lastResponse = new CountDownLatch(0);
  private volatile boolean isLastRequestApplied;
  private boolean hasStarted;

  WebhookStreams(Store store) {
    this.store = store;
    lane = store.lane(Runnable::run);
    storedFilters = new StreamFilters(store);
  }

  /// Returns the name of the stream for a webhook, see [BacklogNames].
  synchronized String choose(WebhookSettings webhook) {
    String name = nameOf(webhook);
    String fingerprint = fingerprintOf(webhook);
    for (Map.Entry<String, WebhookSettings> running : webhooks.entrySet()) {
      if (BacklogNames.configuredName(running.getKey()).equals(name)
          && fingerprintOf(running.getValue()).equals(fingerprint)) {
        return running.getKey();
      }
    }
    Map<String, String> fingerprints = store.documents().all(DESTINATIONS);
    List<String> active = destinations();
    List<BacklogNames.Stored> stored =
        Stream.concat(
                streams().stream().filter(stream -> !stream.hasEnded()).map(StreamState::name),
                fingerprints.keySet().stream().filter(this::hasSetAside))
            .filter(other -> BacklogNames.configuredName(other).equals(name))
            .distinct()
            .map(
                other ->
                    new BacklogNames.Stored(
                        other,
                        fingerprints.get(other),
                        active.contains(destinationOf(other).name()),
                        true))
            .toList();
    return BacklogNames.choose(name, fingerprint, stored);
  }

  private boolean hasSetAside(String stream) {
    return store.setAside().get(destinationOf(stream).key()).messages() > 0;
  }

  static Destination destinationOf(String stream) {
    return new Destination(Destination.WEBHOOK, stream.substring(PREFIX.length()));
  }

  /// Returns the [Destination#name] of this node's webhooks, and of those that other nodes run.
  List<String> destinations() {
    return Stream.concat(
            webhooks.keySet().stream(),
            streams().stream().filter(stream -> stream.isActive(FOLLOWER)).map(StreamState::name))
        .distinct()
        .map(stream -> destinationOf(stream).name())
        .toList();
  }

  static boolean hasMessagesOf(StreamState stream, String webhook) {
    return Streams.labelOf(stream.name()).equals("webhook " + webhook)
        && stream.waiting(FOLLOWER) > 0;
  }

  private static String fingerprintOf(WebhookSettings webhook) {
    return BacklogNames.fingerprint(webhook.url().toString(), webhook.topics());
  }

  /// The name contains the scope, so that a webhook never sends the messages of its previous
  /// tenant.
  private static String nameOf(WebhookSettings webhook) {
    String tenant = webhook.scope().tenant();
    Mount mount = webhook.scope().mount();
    return PREFIX
        + webhook.name()
        + (tenant == null ? "" : "@" + tenant)
        + (mount == null || mount.prefix().equals(tenant + "/") ? "" : ":" + mount.prefix());
  }

  /// A stream stores one filter per line, so it cannot have a filter that contains a line break.
  static boolean canRecord(String filter) {
    return filter.indexOf('\n') < 0 && filter.indexOf('\r') < 0;
  }

  /// When this method returns, the store records the messages of these webhooks, unless the cluster
  /// has no quorum, or its upgrade is not finalized.
  ///
  /// @param configured the webhooks, by the names that [#choose] has returned
  /// @param isComplete if false, webhooks may be missing, so nothing is requested
  synchronized void request(Map<String, WebhookSettings> configured, boolean isComplete) {
    webhooks = Map.copyOf(configured);
    if (!isComplete) {
      return;
    }
    filters = new TreeMap<>();
    for (Map.Entry<String, WebhookSettings> entry : webhooks.entrySet()) {
      WebhookSettings webhook = entry.getValue();
      List<String> topics =
          webhook.scope().brokerFilters(webhook.topics()).stream()
              .filter(WebhookStreams::canRecord)
              .distinct()
              .toList();
      if (!topics.isEmpty()) {
        filters.put(entry.getKey(), String.join("\n", topics));
      }
    }
    if (webhooks.isEmpty() && streams().isEmpty() && !hasStarted) {
      return;
    }
    if (!hasStarted) {
      hasStarted = true;
      checks.startAfter(POLL);
    }
    if (store.format() >= ClusterFormats.NINTH) {
      submit();
      awaitResponse();
    }
  }

  private void awaitResponse() {
    try {
      if (!lastResponse.await(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("The topics of the webhooks will take effect when the store responds again");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Makes the request when an upgrade is finalized, or repeats it if it has had no effect, or
  /// another node has replaced its topics.
  private synchronized Duration poll() {
    if (lastResponse.getCount() == 0 && store.format() >= ClusterFormats.NINTH) {
      Set<String> requested =
          streams().stream()
              .filter(stream -> stream.wanted().containsKey(store.requester()))
              .map(StreamState::name)
              .collect(Collectors.toSet());
      if (!isLastRequestApplied
          || !requested.equals(filters.keySet())
          || storedFilters.areReplaced(streams(), filters::get)) {
        submit();
      }
    }
    return POLL;
  }

  private List<StreamState> streams() {
    return store.streams().all().stream()
        .filter(stream -> stream.name().startsWith(PREFIX))
        .toList();
  }

  private void submit() {
    List<Command.WantedStream> streams =
        filters.entrySet().stream()
            .map(
                entry ->
                    new Command.WantedStream(
                        entry.getKey(),
                        ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
                        entry.getValue(),
                        List.of(FOLLOWER)))
            .toList();
    var response = new CountDownLatch(1);
    lastResponse = response;
    lane.submit(
        new Command.WantFeatureStreams(
            PREFIX, store.requester(), storedFilters.defer(store.streams()::get, streams)),
        outcome -> {
          isLastRequestApplied = !(outcome instanceof Outcome.Refused);
          response.countDown();
        });
    recordDestinations();
    lane.flush();
  }

  /// Follows the request for the streams, so that no node takes a new document for a leftover.
  private void recordDestinations() {
    Map<String, String> stored = store.documents().all(DESTINATIONS);
    webhooks.forEach(
        (name, webhook) -> {
          String fingerprint = fingerprintOf(webhook);
          boolean isStreamOfOther = !filters.containsKey(name) && store.streams().get(name) != null;
          if (!isStreamOfOther && !fingerprint.equals(stored.get(name))) {
            submitChange(new Command.PutDocument(DESTINATIONS, name, false, fingerprint));
          }
        });
    for (String name : stored.keySet()) {
      if (!webhooks.containsKey(name) && store.streams().get(name) == null && !hasSetAside(name)) {
        submitChange(new Command.DropDocument(DESTINATIONS, name));
      }
    }
  }

  private void submitChange(Command command) {
    lane.submit(
        command,
        outcome -> {
          if (outcome instanceof Outcome.Refused refused) {
            LOG.warn("Cannot record which webhook a backlog belongs to: {}", refused.why());
          }
        });
  }

  @Override
  public void close() {
    checks.close();
  }
}
