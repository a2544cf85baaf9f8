package io.relais.broker.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.relais.broker.client.PauseReason;
import io.relais.broker.connection.Lifecycle.Phase;
import io.relais.broker.count.Counter;
import io.relais.broker.loop.BufferPool;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBudgets;
import io.relais.broker.rate.Throttle;
import io.relais.broker.session.SubscribeRequest;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketType;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Sender;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Splits the bytes from a client into packets, and passes them to its [Connection].
///
/// Each read goes into an array that all connections of the loop share, and the packets are handled
/// there. Only input that cannot be handled yet is copied into [UnfinishedInput]: an incomplete
/// packet, or everything that arrives while reading is paused.
///
/// A client may send its last packets and close the connection without waiting for responses, so
/// the connection ends only after these packets have been handled.
///
/// Owner: the connection's loop. Limits: the listener's maximum packet size, and
/// [#CONNECT_BYTES_MAX] before CONNACK.
final class PacketReader {
  /// The maximum packet size before CONNACK. It is enough for a will and a token of maximum size,
  /// or for a client ID and a will.
  private static final int CONNECT_BYTES_MAX = 128 * 1024;

  /// How long to wait for the topic or client ID of an oversized packet, so that the refusal can
  /// name it. Some client libraries send the fixed header separately from the rest of the packet.
  private static final long NAME_WAIT_MILLIS = 250;

  /// The state of the wait for an oversized packet's topic or client ID. The wait happens at most
  /// once, because the connection then ends.
  private enum NameWait {
    NONE,
    RUNNING,
    OVER
  }

  /// Whether more input can arrive from the client.
  private enum Source {
    OPEN,
    /// No more input is read: the client has closed its side, or another connection is taking over
    /// its session.
    ENDED,
    /// The channel is closed, so the client can neither send nor receive.
    CUT_OFF
  }

  private final Loop loop;
  private final BufferPool buffers;
  private final Connection connection;
  private final Lifecycle life;
  private final Channel channel;
  private final UnfinishedInput unfinished;
  private @Nullable Throttle throttle; // null if the client has no rate limit
  private Source source = Source.OPEN;
  private NameWait nameWait = NameWait.NONE;
  private int pauses; // a bit set of PauseReason values
  private int packetBytesMax;
  private boolean handling; // packets are being handled further up the call stack
  private boolean stopped; // socket reads are disabled

  PacketReader(
      Loop loop,
      BufferPool buffers,
      LoopBudgets budgets,
      Connection connection,
      Lifecycle life,
      Channel channel,
      int packetBytesMaxOfListener) {
    this.loop = loop;
    this.buffers = buffers;
    this.connection = connection;
    this.life = life;
    this.channel = channel;
    this.unfinished = new UnfinishedInput(buffers, budgets, connection);
    this.packetBytesMax = Math.min(packetBytesMaxOfListener, CONNECT_BYTES_MAX);
  }

  // ---- reading packets

  /// Handles the packets that have arrived. While reading is paused, it only buffers them.
  void read(ByteBuf in) {
    int n = in.readableBytes();
    connection.deadlines().onInput(n);
    if (pauses != 0) {
      stopSocket();
    }
    byte[] array = buffers.input();
    int bufferedBytes = unfinished.length();
    int all = bufferedBytes + n;
    if (pauses != 0 || handling || all > array.length || !unfinished.isEnough(all)) {
      if (unfinished.append(in, n) && pauses == 0 && !handling) {
        handleUnfinished();
      }
      return;
    }
    System.arraycopy(unfinished.array(), 0, array, 0, bufferedBytes);
    in.readBytes(array, bufferedBytes, n);
    handle(array, all);
  }

  private void handleUnfinished() {
    int end = unfinished.length();
    if (unfinished.isEnough(end)) {
      handle(unfinished.array(), end);
    }
  }

  private void handle(byte[] array, int end) {
    int handled = handlePackets(array, end);
    if (array.length > buffers.input().length) {
      buffers.publishView().forgetArray();
    }
    if (life.isOver()) {
      unfinished.end(false);
    } else {
      var unused = unfinished.keep(array, handled, end);
    }
  }

  /// Handles the complete packets in the array. This is the only place that reports a
  /// [MalformedPacket].
  ///
  /// @return the position of the first packet that was not handled
  private int handlePackets(byte[] array, int end) {
    int at = 0;
    handling = true;
    unfinished.needs(0);
    try {
      while (pauses == 0 && !life.isOver() && at < end) {
        if (life.phase() == Phase.WAITING && !isConnect(array[at])) { // [MQTT-3.1.0-1]
          throw new MalformedPacket(ReasonCode.PROTOCOL_ERROR, "The first packet is not CONNECT");
        }
        int length =
            PacketDecoder.frameLength(
                connection.replies().version(), array, at, end, Integer.MAX_VALUE);
        if (length > packetBytesMax) {
          onTooLarge(array, at, end, length);
          break;
        }
        if (length == 0 || length > end - at) {
          unfinished.needs(length);
          break;
        }
        loop.counters().increment(Counter.PACKETS_RECEIVED);
        if (isSubscribe(array[at]) && life.isOpen()) {
          at = handleSubscribes(array, at, length, end);
        } else {
          connection.onPacket(array, at, at + length);
          at += length;
        }
      }
    } catch (MalformedPacket e) {
      connection.onMalformed(e, array, at, end);
    } finally {
      handling = false;
    }
    if (at > 0) {
      connection.deadlines().onSignOfLife();
    }
    if (pauses != 0 && at < end) {
      stopSocket();
    }
    resumeSocket();
    return at;
  }

  /// Combines consecutive SUBSCRIBE packets into one request, because each request may have to wait
  /// for the store. Many clients send one packet per filter.
  ///
  /// @return the position of the first packet that was not handled
  private int handleSubscribes(byte[] array, int first, int firstLength, int end)
      throws MalformedPacket {
    SubscribeRequest request = connection.newSubscribeRequest();
    int at = first + firstLength;
    request.add(connection.readSubscribe(array, first, at));
    for (int length; (length = joiningLength(request, array, at, end)) > 0; at += length) {
      loop.counters().increment(Counter.PACKETS_RECEIVED);
      request.add(connection.readSubscribe(array, at, at + length));
    }
    connection.subscribe(request);
    return at;
  }

  /// Returns the length of the packet at this position if it is a complete SUBSCRIBE that can join
  /// the request, and 0 otherwise.
  private int joiningLength(SubscribeRequest request, byte[] array, int at, int end) {
    if (at == end || !isSubscribe(array[at])) {
      return 0;
    }
    ProtocolVersion version = connection.replies().version();
    try {
      int length = PacketDecoder.frameLength(version, array, at, end, packetBytesMax);
      return length > 0
              && length <= end - at
              && PacketDecoder.decode(version, Sender.CLIENT, array, at, at + length)
                  instanceof Packet.Subscribe following
              && request.canJoin(following)
          ? length
          : 0;
    } catch (MalformedPacket reportedLater) {
      return 0;
    }
  }

  private static boolean isSubscribe(byte header) {
    return (header >> 4 & 15) == PacketType.SUBSCRIBE.number();
  }

  /// Refuses an oversized packet based on its header, without receiving the rest. Waits briefly for
  /// the topic or client ID, so that the operator can see what was refused.
  private void onTooLarge(byte[] array, int at, int end, int length) throws MalformedPacket {
    boolean mayWait = nameWait != NameWait.OVER && end - at < CONNECT_BYTES_MAX;
    if (!mayWait || !lacksName(array, at, end)) {
      throw connection.onTooLarge(array, at, end, length, packetBytesMax);
    }
    if (nameWait == NameWait.NONE) {
      nameWait = NameWait.RUNNING;
      var unused =
          loop.eventLoop().schedule(this::endNameWait, NAME_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private boolean lacksName(byte[] array, int at, int end) {
    if (life.phase() == Phase.WAITING) {
      return PacketDecoder.connectClientId(array, at, end) == null;
    }
    return life.isOpen()
        && PacketType.of(array[at] >> 4 & 15) == PacketType.PUBLISH
        && !PacketDecoder.publishStart(
            connection.replies().version(), array, at, end, buffers.publishView());
  }

  private void endNameWait() {
    nameWait = NameWait.OVER;
    if (pauses == 0 && !life.isOver()) {
      loop.updateTime();
      handleUnfinished();
    }
  }

  private static boolean isConnect(byte header) {
    return (header >> 4 & 15) == PacketType.CONNECT.number();
  }

  // ---- memory

  /// Counts memory besides the input buffer, such as the TLS state and the decoded CONNECT, against
  /// the budget for clients that are not logged in yet.
  ///
  /// @return false if there is not enough memory, in which case the connection ends
  boolean holdBesides(int bytes) {
    return unfinished.holdBesides(bytes);
  }

  /// Applies the limits for a connected client.
  ///
  /// @return false if there is not enough memory for the packets that the client has already sent,
  ///   in which case the connection ends
  boolean onOpen(int packetBytesMaxOfListener) {
    packetBytesMax = packetBytesMaxOfListener;
    return unfinished.onOpen();
  }

  // ---- pausing

  boolean isPaused() {
    return pauses != 0;
  }

  boolean isPausedFor(PauseReason reason) {
    return (pauses & reason.bit) != 0;
  }

  /// Whether reading is paused only because the client is not reading its output.
  boolean isPausedByClient() {
    return pauses == PauseReason.OUTPUT.bit;
  }

  void pause(PauseReason reason) {
    assert loop.inEventLoop();
    pauses |= reason.bit;
    // Most clients send nothing until they get their response, and disabling and enabling reads
    // takes two system calls. So reads are disabled only if more input arrives.
    if (reason != PauseReason.ANSWER && reason != PauseReason.WRITE) {
      stopSocket();
    }
  }

  private void stopSocket() {
    if (!stopped) {
      stopped = true;
      channel.config().setAutoRead(false);
    }
  }

  /// Clears one reason for pausing. If no other reason remains, handles the input that arrived
  /// during the pause and resumes reading.
  void resume(PauseReason reason) {
    assert loop.inEventLoop();
    if (!isPausedFor(reason)) {
      return;
    }
    pauses &= ~reason.bit;
    if (pauses != 0 || handling || life.phase() == Phase.CLOSED) {
      return;
    }
    if (unfinished.length() > 0 && !life.isOver()) {
      handleUnfinished();
    }
    resumeSocket();
    life.endIfHandled();
  }

  private void resumeSocket() {
    if (stopped && pauses == 0 && source == Source.OPEN) {
      stopped = false;
      channel.config().setAutoRead(true);
    }
  }

  // ---- rate limits

  /// @param newThrottle the client's rate limits, or null for no limits
  void limitBy(@Nullable Throttle newThrottle) {
    if (throttle != null) {
      throttle.release(loop.nowMillis());
    }
    throttle = newThrottle;
  }

  /// Counts one more filter in a SUBSCRIBE, and returns whether the rate limits allow it.
  boolean maySubscribe() {
    return throttle == null || throttle.maySubscribe(loop.nowMillis());
  }

  /// Counts a message, and pauses reading if the client publishes too fast.
  void onPublish(int bytes) {
    long millis = throttle == null ? 0 : throttle.onPublish(bytes, loop.nowMillis());
    if (millis == 0) {
      return;
    }
    if (connection.claim().isAwaited()) {
      life.disconnect(ReasonCode.SESSION_TAKEN_OVER, null); // takeovers do not wait for rate limits
      return;
    }
    loop.counters().increment(Counter.RATE_LIMITED_READS);
    pause(PauseReason.RATE);
    checkRateLimitsAfter(millis);
  }

  private void checkRateLimitsAfter(long millis) {
    var unused = loop.eventLoop().schedule(this::checkRateLimits, millis, TimeUnit.MILLISECONDS);
  }

  private void checkRateLimits() {
    if (!isPausedFor(PauseReason.RATE)) {
      return; // the connection has ended
    }
    loop.updateTime();
    long more = throttle == null ? 0 : throttle.remainingPauseMillis(loop.nowMillis());
    if (more > 0) {
      checkRateLimitsAfter(more);
    } else {
      resume(PauseReason.RATE);
    }
  }

  // ---- ending

  /// Stops reading, because the client has stopped sending or another connection is taking over its
  /// session. Input that has already arrived is still handled.
  void endInput() {
    end(Source.ENDED);
  }

  /// Called when the channel has closed while some packets are still unhandled.
  void onCutOff() {
    end(Source.CUT_OFF);
  }

  private void end(Source newSource) {
    boolean wasOpen = source == Source.OPEN;
    if (source != Source.CUT_OFF) {
      source = newSource;
    }
    if (wasOpen) {
      loop.updateTime();
      connection.deadlines().onEndBegan();
      // Stop waiting for the client to read its responses. Its input has ended, so only a few more
      // responses can pile up.
      resume(PauseReason.OUTPUT);
    }
    life.endIfHandled();
  }

  boolean hasEnded() {
    return source != Source.OPEN;
  }

  boolean isCutOff() {
    return source == Source.CUT_OFF;
  }

  /// Whether packets are being handled further up the call stack.
  boolean isHandling() {
    return handling;
  }

  /// Whether packets are waiting to be handled. This includes a QoS 0 message that is waiting for
  /// the store to write the client's earlier messages (`WriteWait`).
  boolean hasInputLeft() {
    if (unfinished.length() == 0) {
      return life.isOpen() && isPausedFor(PauseReason.WRITE);
    }
    return life.isOpening() || life.isOpen() && pauses != 0;
  }

  /// Ignores all further input from the client.
  void discard() {
    if (!handling) {
      unfinished.end(false);
    }
    pauses = 0;
    resumeSocket();
  }

  /// Releases the memory of packets that were not handled.
  void close() {
    unfinished.end(handling);
  }
}
