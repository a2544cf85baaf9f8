package io.relais.broker.connection;

import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.TimerWheel;
import io.relais.broker.session.SessionConnection;
import io.relais.protocol.ReasonCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes the connection if the client does not act in time: it must send CONNECT, log in, send
/// something within its keep-alive time, and close the connection at the end.
///
/// Owner: the connection's loop. All times are on the store's clock, which never runs backwards.
final class Deadlines implements TimerWheel.Timed, SessionConnection.Activity {
  private static final Logger LOG = LoggerFactory.getLogger(Deadlines.class);

  /// How long the client may take to close the connection after our last packet.
  private static final long CLOSE_MILLIS = 2_000;

  /// The timeout that replaces [#CLOSE_MILLIS] while a caller waits for the store to release the
  /// session, for example when the client is redirected to another node.
  private static final long RELEASE_MILLIS = 5_000;

  /// The time limit for handling the remaining packets of a client that has closed the connection.
  /// Rate limits may delay these packets.
  private static final long REMAINING_INPUT_MILLIS = 10_000;

  /// How long a login check may take, in addition to the listener's connect timeout. During this
  /// time, the client is waiting for the broker.
  private static final long LOGIN_MILLIS = 60_000;

  /// An incomplete packet counts as client activity each time this many of its bytes have arrived.
  /// If every byte counted, a client could keep a connection open forever with a packet that never
  /// ends.
  private static final int PROGRESS_BYTES = 1024;

  private final Loop loop;
  private final TimerWheel wheel;
  private final TimerWheel.Entry entry = new TimerWheel.Entry(this);
  private final Connection connection;
  private final long openedMillis;
  private final int connectMillis; // the time left for CONNECT
  private long loginEndsMillis = Long.MAX_VALUE; // when the client's credentials expire
  private long endBeganMillis; // when the client's input ended, or closing began
  private long lastActivityMillis; // the client's last activity
  private int bytesSinceActivity;
  private int keepAliveSeconds;
  // how many output bytes the client had accepted at the last call of `hasReadOutput`
  private long outputTakenBytes;

  /// @param connectMillis the time that is left for CONNECT
  Deadlines(Loop loop, TimerWheel wheel, Connection connection, int connectMillis) {
    this.loop = loop;
    this.wheel = wheel;
    this.connection = connection;
    this.openedMillis = loop.nowMillis();
    this.connectMillis = connectMillis;
    this.lastActivityMillis = openedMillis;
  }

  @Override
  public long openedMillis() {
    return openedMillis;
  }

  /// Returns the time of the client's last activity.
  @Override
  public long seenMillis() {
    return connection.reader().isHandling() ? loop.nowMillis() : lastActivityMillis;
  }

  @Override
  public int keepAliveSeconds() {
    return keepAliveSeconds;
  }

  void start() {
    wheel.schedule(entry, openedMillis);
  }

  void onInput(int bytes) {
    bytesSinceActivity += bytes;
    if (bytesSinceActivity >= PROGRESS_BYTES) {
      onSignOfLife();
    }
  }

  void onSignOfLife() {
    lastActivityMillis = loop.nowMillis();
    bytesSinceActivity = 0;
  }

  /// @param endsMillis when the credentials of the client expire
  void onLogin(long endsMillis) {
    loginEndsMillis = endsMillis;
    wheel.schedule(entry, loop.nowMillis());
  }

  /// Called when CONNACK is sent.
  void onOpen(int keepAliveSecondsOfClient) {
    keepAliveSeconds = keepAliveSecondsOfClient;
    // start the keep-alive period now, because the client has been waiting for CONNACK
    onSignOfLife();
    wheel.schedule(entry, loop.nowMillis());
  }

  /// Called when the client has stopped sending, or when the broker starts to close the connection.
  void onEndBegan() {
    endBeganMillis = loop.nowMillis();
    wheel.schedule(entry, endBeganMillis);
  }

  void onClosed() {
    entry.cancel();
  }

  @Override
  public long deadlineMillis() {
    return switch (connection.life().phase()) {
      case WAITING -> connectEndsMillis();
      case OPENING ->
          connectEndsMillis() + (connection.admission().isExchange() ? 0 : LOGIN_MILLIS);
      case OPEN ->
          connection.reader().hasEnded()
              ? endBeganMillis + REMAINING_INPUT_MILLIS
              : Math.min(keepAliveEndsMillis(), loginEndsMillis);
      case CLOSING ->
          endBeganMillis + (connection.claim().isAwaited() ? RELEASE_MILLIS : CLOSE_MILLIS);
      case CLOSED -> Long.MAX_VALUE;
    };
  }

  private long connectEndsMillis() {
    return openedMillis + connectMillis;
  }

  private long keepAliveEndsMillis() {
    return keepAliveSeconds == 0 ? Long.MAX_VALUE : lastActivityMillis + keepAliveSeconds * 1500L;
  }

  @Override
  public void onDeadline() {
    switch (connection.life().phase()) {
      case WAITING, OPENING -> {
        LOG.debug("{} did not log in in time", connection);
        connection.life().closeOnLoginTimeout(); // [MQTT-3.14.0-1]
      }
      case OPEN -> onDeadlineWhileOpen();
      case CLOSING -> connection.life().closeNow();
      case CLOSED -> {}
    }
  }

  private void onDeadlineWhileOpen() {
    PacketReader reader = connection.reader();
    if (reader.hasEnded()) {
      LOG.debug("{} is closed before all its packets were handled", connection);
      connection.life().closeOnInputTimeout();
    } else if (loop.nowMillis() >= loginEndsMillis) {
      LOG.debug("{} is closed: its credentials have expired", connection);
      connection
          .life()
          .disconnect(ReasonCode.NOT_AUTHORIZED, "the client's credentials have expired");
    } else if (reader.isPaused() && (!reader.isPausedByClient() || hasReadOutput())) {
      lastActivityMillis = loop.nowMillis(); // the broker paused reading, so the client is not idle
      wheel.schedule(entry, loop.nowMillis());
    } else if (connection.outbox().stalledMillis() < keepAliveSeconds * 1000L) {
      // Extend the deadline, because the client is still reading a message from the broker, and may
      // send nothing until it has the whole message.
      lastActivityMillis = loop.nowMillis() - keepAliveSeconds * 1000L;
      wheel.schedule(entry, loop.nowMillis());
    } else {
      loop.counters().increment(Counter.KEEP_ALIVE_TIMEOUTS);
      // [MQTT-3.1.2-22]
      connection
          .life()
          .disconnect(
              ReasonCode.KEEP_ALIVE_TIMEOUT, "nothing was received for 1.5 times the keep-alive");
    }
  }

  /// Whether the client has read anything since the last call.
  private boolean hasReadOutput() {
    long taken = connection.outbox().takenBytes();
    boolean takes = taken != outputTakenBytes;
    outputTakenBytes = taken;
    return takes;
  }
}
