package io.relais.cli.bench;

import io.netty.handler.ssl.SslContext;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The validated options of one run.
///
/// @param servers the servers, which the clients connect to in round-robin order
/// @param rate the total messages per second of all publishers, or connections per second
/// @param publishers the number of publishers, or 0 if the scenario has none. The same applies to
///   `subscribers` and `clients`
/// @param sizeBytes the payload size
/// @param run an ID that distinguishes this run's topics and messages from those of other runs
record Plan(
    Scenario scenario,
    List<Server> servers,
    ProtocolVersion version,
    @Nullable String username,
    byte @Nullable [] password,
    @Nullable SslContext tls,
    @Nullable String webSocketPath,
    int qos,
    int sizeBytes,
    long rate,
    int publishers,
    int subscribers,
    int clients,
    Duration warmUp,
    Duration duration,
    String topic,
    int connectRate,
    int maxInFlight,
    int loops,
    int run) {
  static final int KEEP_ALIVE_SECONDS = 60;
  private static final long SESSION_EXPIRY_SECONDS = 3_600;
  private static final int RECEIVE_MAXIMUM = 65_535;

  /// Returns the server for a publisher, or for any other client that is not a subscriber.
  Server server(long number) {
    return servers.get((int) (number % servers.size()));
  }

  /// Returns the server for a subscriber. If there are several servers, this differs from the
  /// server of the publisher with the same number.
  Server serverOfSubscriber(long number) {
    return server(number + 1);
  }

  /// Returns the maximum number of connections that are open at the same time.
  long connections() {
    return switch (scenario) {
      case TAKEOVER -> 2L * clients;
      case CONNECT, LOGIN -> clients;
      case PUB, SUB, P2P, FAN_IN, FAN_OUT, SHARED, OFFLINE -> (long) publishers + subscribers;
    };
  }

  /// Returns the schedule of messages or, in the `connect`, `login` and `takeover` scenarios, of
  /// connection attempts.
  Schedule schedule() {
    if (scenario == Scenario.CONNECT) {
      return Schedule.once(rate, clients);
    }
    int participants = Math.max(1, scenario.publishes() ? publishers : clients);
    return new Schedule(rate, participants, eventsIn(warmUp), Math.max(1, eventsIn(duration)));
  }

  private long eventsIn(Duration length) {
    return Math.multiplyExact(length.toMillis(), rate) / 1_000;
  }

  /// Returns the topic that a publisher publishes to.
  String topic(int publisher) {
    return "%s/%08x/%d".formatted(topic, run, publisher);
  }

  String filter(int subscriber) {
    return switch (scenario) {
      case SUB -> topic + "/#";
      case P2P, OFFLINE -> topic(subscriber);
      case SHARED -> "$share/bench-%08x/%s/%08x/#".formatted(run, topic, run);
      case FAN_IN, FAN_OUT -> "%s/%08x/#".formatted(topic, run);
      case PUB, CONNECT, LOGIN, TAKEOVER ->
          throw new IllegalStateException(scenario + " has no subscribers");
    };
  }

  /// @param role the client's role, which becomes part of the client ID
  /// @param session whether the session is kept after the connection ends
  Packet.Connect connect(String role, long number, boolean cleanStart, boolean session) {
    Properties properties =
        !version.isV5()
            ? Properties.NONE
            : session
                ? Properties.builder()
                    .add(Property.SESSION_EXPIRY_INTERVAL, SESSION_EXPIRY_SECONDS)
                    .add(Property.RECEIVE_MAXIMUM, RECEIVE_MAXIMUM)
                    .build()
                : Properties.builder().add(Property.RECEIVE_MAXIMUM, RECEIVE_MAXIMUM).build();
    String id = "bench-%08x-%s-%d".formatted(run, role, number);
    return new Packet.Connect(
        version,
        false,
        cleanStart,
        KEEP_ALIVE_SECONDS,
        properties,
        id,
        null,
        username,
        username == null && !version.isV5() ? null : password);
  }

  @Override
  public String toString() {
    return "Plan[%s %s]".formatted(scenario.label(), servers);
  }
}
