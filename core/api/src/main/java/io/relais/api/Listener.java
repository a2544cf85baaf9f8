package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A listener for MQTT.
///
/// @param transport `tcp`, `tls`, `websocket`, `secure-websocket` or `unix`
/// @param bind as configured
/// @param address with the port that it has
/// @param allowLocalAnonymous whether clients on loopback need no user name
/// @param connections that came by it and are open, also those whose client is not known yet
/// @param certificate null without TLS
/// @param hosts if it listens on all addresses: those that devices can use, the most likely first
/// @param path for WebSocket, unless the name ends with it
/// @param allowRemoteAnonymous whether clients of a proxy or of other machines need no user name
public record Listener(
    String name,
    String transport,
    String bind,
    String address,
    boolean allowAnonymous,
    boolean allowLocalAnonymous,
    int connections,
    @Nullable Certificate certificate,
    @Nullable List<String> hosts,
    String node,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String path,
    boolean allowRemoteAnonymous) {
  /// As in release 1.0.0.
  public Listener(
      String name,
      String transport,
      String bind,
      String address,
      boolean allowAnonymous,
      boolean allowLocalAnonymous,
      int connections,
      @Nullable Certificate certificate,
      @Nullable List<String> hosts,
      String node,
      @Nullable String path) {
    this(
        name,
        transport,
        bind,
        address,
        allowAnonymous,
        allowLocalAnonymous,
        connections,
        certificate,
        hosts,
        node,
        path,
        allowAnonymous);
  }

  public Listener(
      String name,
      String transport,
      String bind,
      String address,
      boolean allowAnonymous,
      boolean allowLocalAnonymous,
      int connections,
      @Nullable Certificate certificate,
      @Nullable List<String> hosts,
      String node) {
    this(
        name,
        transport,
        bind,
        address,
        allowAnonymous,
        allowLocalAnonymous,
        connections,
        certificate,
        hosts,
        node,
        null);
  }

  /// As in release 5b12257.
  public Listener(
      String name,
      String transport,
      String bind,
      String address,
      boolean allowAnonymous,
      int connections) {
    this(name, transport, bind, address, allowAnonymous, false, connections, null, null, "", null);
  }
}
