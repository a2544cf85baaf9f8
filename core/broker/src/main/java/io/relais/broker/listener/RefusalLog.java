package io.relais.broker.listener;

import io.relais.protocol.ReasonCode;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the operator why a client cannot connect or is disconnected, and what to do
/// (`log.refusals`). It leaves out the user name, which can be a token, and errors of handshakes,
/// which can quote a password.
///
/// Owner: any thread. `relais-refusals` writes the lines, because a terminal can block. Limits:
/// [#LINES_MAX] refusals a minute, one for each address and reason. If the log is stuck, further
/// lines are dropped.
public final class RefusalLog {
  static final int LINES_MAX = 20;

  private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int CLIENT_ID_CHARS_MAX = 64;
  private static final int REASON_CHARS_MAX = 200;

  /// The addresses and reasons that were logged since a time. Immutable.
  private record Minute(long startNanos, Set<String> logged) {}

  private final LongSupplier nanoTime;
  private final Consumer<String> lines;
  private final AtomicReference<Minute> minute;
  private final ThreadPoolExecutor writer =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(2 * LINES_MAX),
          Thread.ofPlatform().daemon().name("relais-refusals").factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private volatile boolean on;

  public RefusalLog(boolean on) {
    this(on, System::nanoTime, LOG::warn);
  }

  RefusalLog(boolean on, LongSupplier nanoTime, Consumer<String> lines) {
    this.on = on;
    this.nanoTime = nanoTime;
    this.lines = lines;
    this.minute = new AtomicReference<>(new Minute(nanoTime.getAsLong(), Set.of()));
  }

  public void turn(boolean wanted) {
    on = wanted;
  }

  void onHandshake(@Nullable SocketAddress from, ListenerSettings listener, Refusal refusal) {
    if (!on) {
      return;
    }
    String name = listener.name();
    switch (refusal) {
      case TLS ->
          log(
              from,
              name,
              null,
              "the TLS handshake failed",
              "Check that it uses TLS 1.2 or 1.3 and a cipher suite of this listener, and check the certificates on both sides.");
      case HTTP ->
          log(
              from,
              name,
              null,
              "it did not ask for a WebSocket with MQTT",
              "Check its port and path. Plain MQTT and the dashboard have other ports.");
      case ORIGIN ->
          log(
              from,
              name,
              null,
              "its website is not allowed",
              "If you trust the website, add it to allowed-origins of the listener.");
      case PROXY ->
          log(
              from,
              name,
              null,
              "it sent no PROXY header from a trusted proxy",
              "Check the proxy, and trusted-proxies of the listener.");
      case TIMEOUT ->
          log(
              from,
              name,
              null,
              "the handshake took too long",
              "Check that it uses the transport of this listener. If it is slow, raise connect-timeout.");
      case LIMIT -> log(from, name, null, "the listener is full", "Raise its max-connections.");
      case RATE ->
          log(
              from,
              name,
              null,
              "too many clients connect at once",
              "It can try again later, or raise connection-rate of the listener.");
      case ABANDONED, MEMORY, ACCEPT -> {} // not a mistake in the client's settings
    }
  }

  /// @param clientId null: not known yet
  /// @param why null: the reason code says it all
  public void onConnect(
      Peer peer, @Nullable String clientId, ReasonCode reason, @Nullable String why) {
    if (on && reason != ReasonCode.USE_ANOTHER_SERVER && reason != ReasonCode.SERVER_MOVED) {
      log(peer.address(), peer.listener().name(), clientId, text(reason, why), advice(reason));
    }
  }

  /// Relais ends the connection of a client that was connected.
  public void onDisconnect(Peer peer, String clientId, ReasonCode reason, @Nullable String why) {
    if (on) {
      log(
          "Disconnected",
          peer.address(),
          peer.listener().name(),
          clientId,
          text(reason, why),
          adviceWhileConnected(reason));
    }
  }

  private static String text(ReasonCode reason, @Nullable String why) {
    return why == null ? reason.name().toLowerCase(Locale.ROOT).replace('_', ' ') : why;
  }

  private static String adviceWhileConnected(ReasonCode reason) {
    return switch (reason) {
      case PACKET_TOO_LARGE ->
          "To accept it, raise limits.payload-bytes, or payload-bytes of the listener.";
      case QOS_NOT_SUPPORTED -> "Lower its QoS, or raise mqtt.max-qos.";
      case RECEIVE_MAXIMUM_EXCEEDED ->
          "Let it wait for acknowledgements, or raise limits.receive-maximum.";
      case TOPIC_ALIAS_INVALID -> "Let it use fewer aliases, or raise limits.topic-alias.";
      case SESSION_TAKEN_OVER -> "If this repeats, two clients have the same client ID.";
      case KEEP_ALIVE_TIMEOUT -> "Check its network and its keep alive.";
      case MALFORMED_PACKET, PROTOCOL_ERROR, TOPIC_NAME_INVALID -> "Correct what the client sends.";
      default -> "`relais ctl devices` shows more about it.";
    };
  }

  private static String advice(ReasonCode reason) {
    return switch (reason) {
      case NOT_AUTHORIZED ->
          "It needs the password or certificate of a user who may connect: `relais ctl explain connect` shows what counts on this listener. To add a user, run `relais ctl users add NAME`.";
      case BAD_USER_NAME_OR_PASSWORD ->
          "Check its user name and password. `relais ctl users` lists the users; dashboard accounts do not work for MQTT.";
      case BAD_AUTHENTICATION_METHOD ->
          "Let it send a plain password. Only users in the store or the password file can use SCRAM-SHA-256.";
      case BANNED -> "`relais ctl bans` lists the bans.";
      case MALFORMED_PACKET, PROTOCOL_ERROR, UNSUPPORTED_PROTOCOL_VERSION ->
          "Check that it uses MQTT 3.1, 3.1.1 or 5.0, and that its TLS and WebSocket settings match this listener.";
      case MAXIMUM_CONNECT_TIME -> "Check that it uses the transport of this listener.";
      case CLIENT_IDENTIFIER_NOT_VALID -> "Give it another client ID.";
      case SERVER_BUSY, SERVER_UNAVAILABLE, SERVER_SHUTTING_DOWN, CONNECTION_RATE_EXCEEDED ->
          "It can try again later.";
      default -> "Compare its settings with the limits of this node.";
    };
  }

  void log(
      @Nullable SocketAddress from,
      String listener,
      @Nullable String clientId,
      String why,
      String advice) {
    log("Refused", from, listener, clientId, why, advice);
  }

  private void log(
      String what,
      @Nullable SocketAddress from,
      String listener,
      @Nullable String clientId,
      String why,
      String advice) {
    String host =
        from instanceof InetSocketAddress internet ? internet.getHostString() : "this machine";
    String reason = printable(why, REASON_CHARS_MAX);
    int count = count(host + " " + reason);
    if (count > LINES_MAX) {
      write("More clients were refused. The log shows only " + LINES_MAX + " a minute.");
    } else if (count > 0) {
      String who =
          clientId == null ? "a client" : "'" + printable(clientId, CLIENT_ID_CHARS_MAX) + "'";
      write("%s %s from %s on %s: %s. %s".formatted(what, who, host, listener, reason, advice));
    }
  }

  /// @return the number of this line in the current minute; 0: do not log it
  private int count(String key) {
    while (true) {
      Minute before = Objects.requireNonNull(minute.get());
      long now = nanoTime.getAsLong();
      Minute current = now - before.startNanos < MINUTE_NANOS ? before : new Minute(now, Set.of());
      if (current.logged.size() > LINES_MAX || current.logged.contains(key)) {
        return 0;
      }
      Set<String> logged = new HashSet<>(current.logged);
      logged.add(key);
      if (minute.compareAndSet(before, new Minute(current.startNanos, logged))) {
        return logged.size();
      }
    }
  }

  private static String printable(String text, int charsMax) {
    var shown = new StringBuilder();
    text.codePoints()
        .limit(charsMax)
        .forEach(
            c -> shown.appendCodePoint((c >= ' ' && c <= '~') || Character.isLetter(c) ? c : '?'));
    return shown.toString();
  }

  private void write(String line) {
    writer.execute(() -> lines.accept(line));
  }
}
