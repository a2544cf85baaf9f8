package io.relais.connectors;

import io.relais.broker.Broker;
import io.relais.broker.administration.Administration;
import io.relais.storage.Command;
import io.relais.storage.KeptSession;
import io.relais.storage.Outcome;
import io.relais.storage.State.RetainedPage;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// The stored data about a bridge's sessions. Its ID is [ConnectorThread#backlogName].
///
/// @param clientId the client ID to use if the configuration has none. It is random, because many
///   installations may have the same configuration
/// @param filters the topic filters to which the bridge has subscribed on the remote broker
/// @param fingerprint the bridge's last [Connector#fingerprint], or null if none is stored
/// @param out the outgoing entries of the bridge's `topics`, followed by the removed ones for which
///   messages may still wait
/// @param in the same for incoming messages
/// @param remoteSession identifies the persistent session that the bridge last opened on the remote
///   broker, or null if it has none
public record BridgeRecord(
    String clientId,
    List<String> filters,
    @Nullable String fingerprint,
    List<Route> out,
    List<Route> in,
    @Nullable String remoteSession) {
  public static final String COLLECTION = "bridges";

  private static final int RETAINED_PAGE = 1_000;

  /// Forwards the topics that match `from + pattern`, and replaces the prefix `from` with `to`.
  public record Route(String pattern, String from, String to) {}

  public BridgeRecord {
    // The records of version 1 have no routes.
    out = Objects.requireNonNullElse(out, List.of());
    in = Objects.requireNonNullElse(in, List.of());
  }

  public BridgeRecord withFilters(List<String> newFilters) {
    return new BridgeRecord(clientId, newFilters, fingerprint, out, in, remoteSession);
  }

  public BridgeRecord withIn(List<Route> newIn) {
    return new BridgeRecord(clientId, filters, fingerprint, out, newIn, remoteSession);
  }

  public BridgeRecord withRemoteSession(@Nullable String newRemoteSession) {
    return new BridgeRecord(clientId, filters, fingerprint, out, in, newRemoteSession);
  }

  static BridgeRecord parse(String json) {
    return JsonMapper.shared().readValue(json, BridgeRecord.class);
  }

  /// Returns the record of a bridge, and creates it if it does not exist.
  public static BridgeRecord of(String name, Administration broker)
      throws IOException, InterruptedException {
    String stored = broker.store().documents().get(COLLECTION, name);
    if (stored != null) {
      return parse(stored);
    }
    String clientId = "relais-%016x".formatted(new SecureRandom().nextLong());
    var created = new BridgeRecord(clientId, List.of(), null, List.of(), List.of(), null);
    created.save(name, broker);
    return created;
  }

  public void save(String name, Administration broker) throws IOException, InterruptedException {
    var put =
        new Command.PutDocument(
            COLLECTION, name, false, JsonMapper.shared().writeValueAsString(this));
    if (await(broker.submit(put)) instanceof Outcome.Refused refused) {
      throw new IOException(refused.why());
    }
  }

  /// Returns the session of a bridge on this broker, or null if it has none.
  public static @Nullable KeptSession session(String name, Administration broker)
      throws IOException, InterruptedException {
    String id = Broker.BRIDGE_PREFIX + name;
    return await(broker.clients().keptSessions(List.of(id))).get(id);
  }

  /// Passes the topics and payloads of this broker's retained messages to the visitor, until it
  /// returns false.
  public static void eachRetained(
      String filter, Administration broker, BiPredicate<String, byte[]> visitor)
      throws IOException, InterruptedException {
    String after = null;
    do {
      RetainedPage page = await(broker.messages().retained(filter, after, RETAINED_PAGE));
      if (!page.messages().stream()
          .allMatch(message -> visitor.test(message.topic(), message.payload()))) {
        return;
      }
      after = page.next();
    } while (after != null);
  }

  static <T> T await(Future<T> future) throws IOException, InterruptedException {
    try {
      return future.get(10, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("This node's store is not responding", e);
    }
  }
}
