package io.relais.broker.listener;

import io.relais.broker.count.Counter;
import io.relais.broker.count.Drop;
import io.relais.protocol.ReasonCode;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs why a client cannot connect or is disconnected, with advice for the operator
/// (`log.refusals`). It omits the user name, which can be a token, and handshake error messages,
/// which can quote a password.
///
/// Owner: any thread. The `relais-refusals` thread writes the lines, because a terminal can block.
/// Limits: [#LINES_MAX] lines per minute for each kind of failure, so that a frequent kind does not
/// hide the others. Each combination of address and reason is logged at most once per minute. For
/// oversized packets, that limit applies to each client ID instead. If writing the log blocks,
/// further lines are dropped.
public final class RefusalLog {
  static final int LINES_MAX = 20;

  private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int CLIENT_ID_CHARS_MAX = 64;
  private static final int REASON_CHARS_MAX = 200;

  /// The addresses and reasons that have been logged in the minute that began at `startNanos`.
  /// Immutable.
  private record Minute(long startNanos, Set<String> logged) {}

  private final LongSupplier nanoTime;
  private final Consumer<String> lines;
  private final Map<String, Minute> minutes =
      // one rate limit per kind of failure, keyed by its advice string; there are only a few
      new ConcurrentHashMap<>();
  private volatile BiConsumer<SocketAddress, Cause> handshakeListener = (unused, unused2) -> {};
  private final ThreadPoolExecutor writer =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(20 * LINES_MAX),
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
  }

  public void setEnabled(boolean enabled) {
    on = enabled;
  }

  /// @param listener receives each failed handshake on the connection's loop, even while the log is
  ///   turned off
  public void setHandshakeListener(BiConsumer<SocketAddress, Cause> listener) {
    handshakeListener = listener;
  }

  void onHandshake(@Nullable SocketAddress from, ListenerSettings listener, Cause cause) {
    if (from != null) {
      handshakeListener.accept(from, cause);
    }
    onRefused(from, listener, cause);
  }

  public void onRefused(@Nullable SocketAddress from, ListenerSettings listener, Cause cause) {
    if (on) {
      log(from, listener.name(), cause.clientId(), cause.reason(), cause.advice());
    }
  }

  /// Creates a cause with the standard advice for a reason code.
  ///
  /// @param detail the explanation, or null to use the name of the reason code
  public static Cause cause(ReasonCode reason, @Nullable String detail, @Nullable String clientId) {
    return new Cause(text(reason, detail), advice(reason), clientId);
  }

  /// Logs that Relais is disconnecting a connected client.
  public void onDisconnect(Peer peer, String clientId, ReasonCode reason, @Nullable String detail) {
    if (on) {
      log(
          "Disconnected",
          peer.address(),
          peer.listener().name(),
          clientId,
          text(reason, detail),
          adviceWhileConnected(reason),
          reason == ReasonCode.PACKET_TOO_LARGE);
    }
  }

  /// Logs a message that exceeds its subscriber's Maximum Packet Size, because neither the
  /// publisher nor the subscriber gets an error. Ignores other drops.
  public void onDropped(Drop drop) {
    String clientId = drop.clientId();
    if (!on || drop.reason() != Counter.DROPPED_TOO_LARGE || clientId == null) {
      return;
    }
    String advice = "Raise the Maximum Packet Size in the client.";
    String clientName = printable(clientId, CLIENT_ID_CHARS_MAX);
    int count = count(advice, clientName);
    if (count > LINES_MAX) {
      write(
          "More messages were too large for their subscribers. The log shows only %d of this kind per minute."
              .formatted(LINES_MAX));
    } else if (count > 0) {
      write(
          "A message of %d bytes on '%s' was not sent to '%s': it is larger than the client accepts. %s"
              .formatted(
                  drop.payloadBytes(),
                  printable(drop.topic(), REASON_CHARS_MAX),
                  clientName,
                  advice));
    }
  }

  private static String text(ReasonCode reason, @Nullable String detail) {
    return detail == null ? reason.name().toLowerCase(Locale.ROOT).replace('_', ' ') : detail;
  }

  private static String adviceWhileConnected(ReasonCode reason) {
    return switch (reason) {
      case PACKET_TOO_LARGE -> "To accept it, raise that setting.";
      case QOS_NOT_SUPPORTED -> "Lower its QoS, or raise mqtt.max-qos.";
      case RECEIVE_MAXIMUM_EXCEEDED ->
          "Make the client wait for acknowledgements, or raise limits.receive-maximum.";
      case TOPIC_ALIAS_INVALID -> "Use fewer aliases in the client, or raise limits.topic-alias.";
      case SESSION_TAKEN_OVER -> "If this repeats, two clients have the same client ID.";
      case KEEP_ALIVE_TIMEOUT -> "Check its network and its keep alive.";
      case MALFORMED_PACKET, PROTOCOL_ERROR, TOPIC_NAME_INVALID -> "Correct what the client sends.";
      default -> "`relais ctl devices` shows more about it.";
    };
  }

  private static String advice(ReasonCode reason) {
    return switch (reason) {
      case NOT_AUTHORIZED ->
          "`relais ctl explain connect` shows which checks apply on this listener. If the client has no"
              + " user yet, run `relais ctl users add NAME`.";
      case BAD_USER_NAME_OR_PASSWORD ->
          "Check its user name and password. `relais ctl users` lists the users; dashboard accounts do not work for MQTT.";
      case BAD_AUTHENTICATION_METHOD ->
          "Configure the client to send a plain password. Only users in the store or the password file"
              + " can use SCRAM-SHA-256.";
      case BANNED -> "`relais ctl bans` lists the bans.";
      case MALFORMED_PACKET, PROTOCOL_ERROR ->
          "Correct the client's settings, or update its MQTT library.";
      case UNSUPPORTED_PROTOCOL_VERSION -> "Configure the client to use MQTT 3.1, 3.1.1 or 5.0.";
      case PACKET_TOO_LARGE -> "Shorten its will, password or properties.";
      case TOPIC_NAME_INVALID -> "Use a will topic without +, # or control characters.";
      case QOS_NOT_SUPPORTED -> "Lower the QoS of its will, or raise mqtt.max-qos.";
      case USE_ANOTHER_SERVER, SERVER_MOVED -> "Give it the addresses of the other servers.";
      case SERVER_UNAVAILABLE ->
          "It can try again later. `relais ctl alarms` shows what is failing.";
      case CLIENT_IDENTIFIER_NOT_VALID -> "Give it another client ID.";
      case SERVER_BUSY, SERVER_SHUTTING_DOWN, CONNECTION_RATE_EXCEEDED -> "It can try again later.";
      default -> "Compare its settings with the limits of this node.";
    };
  }

  void log(
      @Nullable SocketAddress from,
      String listener,
      @Nullable String clientId,
      String detail,
      String advice) {
    log("Refused", from, listener, clientId, detail, advice, false);
  }

  /// @param isPerClient whether clients that share an address get separate lines
  private void log(
      String action,
      @Nullable SocketAddress from,
      String listener,
      @Nullable String clientId,
      String detail,
      String advice,
      boolean isPerClient) {
    String host =
        from instanceof InetSocketAddress internet ? internet.getHostString() : "this machine";
    String reason = printable(detail, REASON_CHARS_MAX);
    String clientName =
        clientId == null ? "a client" : "'" + printable(clientId, CLIENT_ID_CHARS_MAX) + "'";
    int count = count(advice, host + " " + (isPerClient ? clientName : reason));
    if (count > LINES_MAX) {
      write(
          "More clients were %s: %s. The log shows only %d of this kind per minute."
              .formatted(action.toLowerCase(Locale.ROOT), reason, LINES_MAX));
    } else if (count > 0) {
      write(
          "%s %s from %s on %s: %s. %s"
              .formatted(action, clientName, host, listener, reason, advice));
    }
  }

  /// Applies the rate limit to a log line. Returns the number of lines of this kind in the current
  /// minute, including this one. Returns 0 if the line must not be logged, because its key was
  /// already logged or the limit was already exceeded.
  private int count(String kind, String key) {
    while (true) {
      long now = nanoTime.getAsLong();
      Minute before = minutes.computeIfAbsent(kind, unused -> new Minute(now, Set.of()));
      Minute current = now - before.startNanos < MINUTE_NANOS ? before : new Minute(now, Set.of());
      if (current.logged.size() > LINES_MAX || current.logged.contains(key)) {
        return 0;
      }
      Set<String> logged = new HashSet<>(current.logged);
      logged.add(key);
      if (minutes.replace(kind, before, new Minute(current.startNanos, logged))) {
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
