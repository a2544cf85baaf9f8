package io.relais.broker.loop;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.relais.broker.count.Counter;
import io.relais.broker.listener.Sockets;
import io.relais.broker.trace.Probe;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.PacketType;
import io.relais.protocol.ProtocolVersion;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects what is sent to a client, and passes it to the [ChannelOutput] at the end of the loop's
/// turn.
///
/// A large payload is not copied here. It is written in slices from an array that all subscribers
/// share, as the socket accepts them. Later packets wait until the last slice has left.
///
/// Owner: the connection's loop. Limits: the array is sent early if it reaches [#ARRAY_MAX] bytes,
/// or if the node has no memory for a larger one. Sessions limit how much is waiting in the
/// channel, see [#isBlocked()].
public final class Outbox implements Loop.Buffered, DirectMemory.Reader {
  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  public static final int ARRAY_MAX = 256 * 1024;

  /// The event in the pipeline that announces [#crowdOut].
  public static final Object CROWDED_OUT = new Object();

  private static final int ANSWER_BYTES_MAX = 16 * 1024;
  private static final byte[] NONE = {};

  /// The size of a slice, and of the smallest payload that is always written in slices.
  public static final int SLICE_BYTES = 64 * 1024;

  /// The size of a slice and of the array while direct memory is scarce.
  private static final int SCARCE_BYTES = 8 * 1024;

  /// After this many bytes of slices, the loop serves its other clients.
  private static final int SLICES_BYTES_MAX = 256 * 1024;

  private final Loop loop;
  private final BufferPool buffers;
  private final LoopBudgets budgets;
  private final Channel channel;
  private final ChannelOutput wire;
  private byte[] array = NONE;
  private int end;
  private int usual; // size of the last write, and initial size of the next array
  private int answerBytes; // response bytes since the outbox was last unblocked
  private boolean marked;
  private boolean closed;
  private boolean holding;
  private boolean heldBack; // isBlocked() returned true although the channel was writable
  private boolean sendsAtOnce; // the array exceeds the budget
  private @Nullable SlicedOutput sliced; // goes ahead of the array; null: there is none

  /// The length of the packets that [#finish] will send after the slices; 0: it was not called.
  private int lastBytes;

  private long chargedBytes; // of the channel's unsent output
  private boolean isWaiting; // for the channel to drain, or for the loop's next turn
  private long waitingSinceMillis;
  private @Nullable Probe probe; // of a connection that is watched

  public Outbox(Loop loop, BufferPool buffers, Channel channel) {
    this.loop = loop;
    this.buffers = buffers;
    this.budgets = loop.budgets();
    this.channel = channel;
    this.wire = new ChannelOutput(channel, buffers, this);
  }

  /// @param newProbe receives all outgoing packets from now on; null stops tracing
  public void watch(@Nullable Probe newProbe) {
    probe = newProbe;
  }

  /// Shows the collected packets to the probe before they are sent.
  private void show() {
    if (probe != null) {
      probe.sent(array, end);
    }
  }

  /// The array that [#room] has prepared.
  public byte[] array() {
    return array;
  }

  /// Reserves n bytes for the caller to fill. They are sent at the end of this turn.
  ///
  /// @return their position in [#array()]
  public int room(int n) {
    assert loop.inEventLoop();
    if (end + n > array.length) {
      enlarge(n);
    }
    if (!marked) {
      marked = true;
      loop.markDirty(this);
    }
    int at = end;
    end += n;
    return at;
  }

  private void enlarge(int n) {
    SharedBudget.Share budget = budgets.outputArrays();
    boolean isScarce = budgets.directMemory().isScarce();
    boolean savesMemory = !holding && (budget.isFull() || isScarce && end + n > SCARCE_BYTES);
    if (end > 0 && (end + n > ARRAY_MAX || savesMemory)) {
      leave(); // so that what the socket takes does not count as blocked
    }
    if (array.length == 0) {
      sendsAtOnce = budget.isFull();
      replaceArray(buffers.borrow(isScarce || budget.isHalfFull() ? n : Math.max(n, usual)));
    } else if (end + n > array.length) {
      byte[] larger = buffers.borrow(Math.max(array.length * 2, end + n));
      System.arraycopy(array, 0, larger, 0, end);
      replaceArray(larger);
    }
  }

  private void replaceArray(byte[] next) {
    budgets.outputArrays().charge(next.length - array.length);
    if (array.length > 0) {
      buffers.giveBack(array);
    }
    array = next;
  }

  /// Called when the [#room] for a whole PUBLISH has been filled. One message can have more
  /// subscribers than there is memory for arrays.
  public void onPublishCopied() {
    if (sendsAtOnce && !holding) {
      leave();
    }
  }

  public void write(Packet packet, ProtocolVersion version) {
    int size = PacketEncoder.size(packet, version);
    int at = room(size);
    PacketEncoder.write(packet, version, array, at);
    answerBytes += size;
    loop.counters().increment(Counter.PACKETS_SENT);
    loop.counters().add(Counter.BYTES_SENT, size);
  }

  public void writeAck(PacketType type, int packetId, int reasonCode, ProtocolVersion version) {
    int at = room(version.isV5() && reasonCode != 0 ? 5 : 4);
    int after = PacketEncoder.writeAck(array, at, type, packetId, reasonCode, version);
    answerBytes += after - at;
    loop.counters().increment(Counter.PACKETS_SENT);
    loop.counters().add(Counter.BYTES_SENT, after - at);
  }

  /// The number of bytes that the client has accepted through the channel.
  public long takenBytes() {
    return wire.takenBytes();
  }

  @Override
  public long idleMillis(long nowMillis) {
    return Math.min(nowMillis - waitingSinceMillis, Sockets.stalledMillis(channel));
  }

  @Override
  public boolean holdsPayload() {
    return sliced != null;
  }

  @Override
  public void crowdOut() {
    loop.counters().increment(Counter.CROWDED_OUT_READERS);
    channel.pipeline().fireUserEventTriggered(CROWDED_OUT);
    cut();
  }

  /// Closes the channel and discards its data. Skips the TLS and WebSocket closing handshakes,
  /// which would wait for a client that does not read.
  void cut() {
    close();
    channel.unsafe().close(channel.voidPromise());
  }

  /// Disconnects the client after an internal error, which must not hold up the others.
  @Override
  public void cutBecauseOf(RuntimeException error) {
    LOG.error("A client is disconnected because of an internal error", error);
    cut();
  }

  // ---- large payloads

  /// Whether a payload must be sent with [#sendStraight] and [#sendInSlices], not copied here.
  public boolean slices(int payloadBytes) {
    return payloadBytes >= LargePayloads.BYTES_MIN
        && (payloadBytes >= SLICE_BYTES || budgets.directMemory().isScarce());
  }

  /// Whether the socket would accept the collected packets and this many more bytes at once.
  public boolean socketTakes(int bytes) {
    return !hasUnsent() && socketRoomBytes() - end >= bytes;
  }

  /// The free space in the socket's send buffer. Any thread.
  public int socketRoomBytes() {
    return Sockets.sendRoomBytes(channel);
  }

  /// Sends the collected packets, and then as many of these bytes as the socket accepts at once.
  ///
  /// @return the number of accepted bytes. The caller must pass the rest to [#sendInSlices]
  public int sendStraight(byte[] from, int start, int length) {
    if (closed || sliced != null || !wire.hasPlainSocket()) {
      return 0;
    }
    leave();
    return wire.writeToSocket(from, start, length);
  }

  /// Sends a payload after the collected packets, which end with its header.
  ///
  /// @param payload must never change
  /// @param sent the result of [#sendStraight]
  public void sendInSlices(byte[] payload, int sent) {
    assert loop.inEventLoop();
    show();
    if (sliced != null) {
      sliced.add(Arrays.copyOf(array, end), payload);
      release();
      return;
    }
    if (end > 0 && !closed) {
      wire.writePackets(array, 0, end);
      release();
    }
    if (!closed) {
      flushChannel();
      sliced = new SlicedOutput(budgets.messages(), payload, sent);
      leave();
    }
  }

  private void writeSlices(SlicedOutput output) {
    int bytesLeft = SLICES_BYTES_MAX;
    while (!isWaiting && !closed && !output.isEmpty() && bytesLeft > 0) {
      int written = writeSlice(output);
      if (!closed) { // closing has discarded the output
        output.advance(written);
        bytesLeft -= written;
        flushChannel();
      }
    }
    if (output.isEmpty()) {
      sliced = null;
    } else if (!isWaiting) {
      isWaiting = true;
      continueInNextTurn();
    }
  }

  /// @return the number of bytes that the socket or the channel has got
  private int writeSlice(SlicedOutput output) {
    if (!output.isAtPayload()) {
      wire.writePackets(output.array(), 0, output.remaining());
      return output.remaining();
    }
    // If a plain socket is full, its slice only makes the channel report when there is room again.
    boolean isSmall = wire.hasPlainSocket() || budgets.directMemory().isScarce();
    return wire.writePayload(
        output.array(),
        output.position(),
        Math.min(output.remaining(), SLICES_BYTES_MAX),
        isSmall ? SCARCE_BYTES : SLICE_BYTES);
  }

  // ---- output that the socket does not accept at once

  private void flushChannel() {
    if (wire.flush()) {
      watchUnsent();
    }
  }

  /// Charges what the channel still has, and arranges to continue when that has left.
  private void watchUnsent() {
    charge(closed ? 0 : wire.unsentBytes());
    if (chargedBytes > 0 && !isWaiting) {
      isWaiting = true;
      waitingSinceMillis = loop.nowMillis();
      channel
          .writeAndFlush(Unpooled.EMPTY_BUFFER)
          .addListener(
              written -> {
                if (written.isSuccess()) { // otherwise, the channel is closing
                  continueInNextTurn();
                }
              });
    }
  }

  private void charge(long bytes) {
    if (bytes != chargedBytes) {
      budgets.directMemory().onUnsent(this, chargedBytes, bytes);
      chargedBytes = bytes;
    }
  }

  private void continueInNextTurn() {
    // Not with `execute`, because the loop must serve its sockets in between.
    var unused = channel.eventLoop().schedule(this::onWaited, 0, TimeUnit.NANOSECONDS);
  }

  private void onWaited() {
    isWaiting = false;
    loop.updateTime();
    try {
      watchUnsent();
      if (!closed && (sliced != null || heldBack)) {
        leave();
      }
    } catch (RuntimeException e) { // a scheduled task would swallow the exception
      cutBecauseOf(e);
    }
  }

  /// Whether the client reads too slowly.
  public boolean isBlocked() {
    if (!channel.isWritable()) {
      return true;
    }
    boolean blocks =
        isWaiting && (sliced != null || budgets.directMemory().isScarce())
            || end > ARRAY_MAX / 2 && channel.bytesBeforeUnwritable() <= end;
    heldBack |= blocks;
    return blocks;
  }

  /// Whether input must pause because the client does not read the responses to its packets.
  /// Pending messages do not count, so a slow subscriber can still ping and publish.
  public boolean isFullOfAnswers() {
    if (!isBlocked()) {
      answerBytes = 0;
    }
    return answerBytes > ANSWER_BYTES_MAX;
  }

  /// Called when the client has accepted most of the pending output.
  public void onRoom() {
    answerBytes = 0;
  }

  /// Whether the client's system has accepted all that was sent, as far as we can tell.
  public boolean isAllTaken() {
    return !hasUnsent() && !Sockets.hasUntaken(channel);
  }

  /// The time since the client last accepted data; `Long.MAX_VALUE` if unknown or if no output is
  /// pending.
  public long stalledMillis() {
    return hasUnsent() ? Sockets.stalledMillis(channel) : Long.MAX_VALUE;
  }

  private boolean hasUnsent() {
    return sliced != null || wire.unsentBytes() > 0;
  }

  /// Sends nothing at the end of a turn until [#resume]. A full array is still sent.
  public void hold() {
    holding = true;
  }

  /// Sends the collected packets now.
  public void resume() {
    holding = false;
    flush();
  }

  /// Called at the end of a turn.
  @Override
  public void flush() {
    assert loop.inEventLoop();
    marked = false;
    if (closed) {
      release();
    } else if (!holding) {
      leave();
    }
  }

  private void leave() {
    if (sliced != null) {
      writeSlices(sliced);
      if (sliced != null) {
        return;
      }
      if (lastBytes > 0 && !closed) {
        end = lastBytes; // no packet may follow DISCONNECT
        finish();
      }
    }
    if (end > 0) {
      show();
      send();
    }
    flushChannel();
    if (heldBack) {
      heldBack = false;
      // The channel's writability events cover only its own buffer, so fire the event here, after
      // the current reads.
      channel.eventLoop().execute(() -> channel.pipeline().fireChannelWritabilityChanged());
    }
  }

  private void send() {
    int sent = wire.writeToSocket(array, 0, end);
    if (sent < end) {
      wire.writePackets(array, sent, end);
    }
    release();
  }

  /// Sends everything and closes our side of the connection. The caller closes the rest.
  public void finish() {
    assert loop.inEventLoop();
    if (end > 0 && sliced != null) {
      lastBytes = end;
      return;
    }
    if (end > 0 && !closed) {
      show();
      wire.writeLastPackets(array, end);
      end = 0;
    } else {
      channel.flush();
      channel.close();
    }
    close();
  }

  public void close() {
    assert loop.inEventLoop();
    closed = true;
    release();
    charge(0);
    if (sliced != null) {
      sliced.discard();
      sliced = null;
    }
  }

  private void release() {
    usual = Math.min(end, ARRAY_MAX / 4);
    end = 0;
    if (array.length > 0) {
      replaceArray(NONE);
    }
  }
}
