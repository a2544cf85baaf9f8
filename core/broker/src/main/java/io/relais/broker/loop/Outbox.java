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

/// Buffers the output for a client, and passes it to the [ChannelOutput] at the end of each event
/// loop iteration.
///
/// A large payload is not copied into the buffer. It is written from an array that all subscribers
/// share, in slices, as fast as the socket accepts them. Later packets wait until the last slice
/// has been written.
///
/// Owner: the connection's loop. Limits: the buffer is sent early if it reaches [#ARRAY_MAX] bytes,
/// or if the node has no memory for a larger buffer. Sessions limit how much output waits in the
/// channel, see [#isBlocked()].
public final class Outbox implements Loop.Buffered, DirectMemory.Reader {
  private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
  public static final int ARRAY_MAX = 256 * 1024;

  /// The pipeline event that [#crowdOut] fires before it closes the connection to free memory.
  public static final Object CROWDED_OUT = new Object();

  private static final int RESPONSE_BYTES_MAX = 16 * 1024;
  private static final byte[] NONE = {};

  /// The size of a slice. Payloads of at least this size are always written in slices.
  public static final int SLICE_BYTES = 64 * 1024;

  /// The size of a slice, and the size limit of the buffer, while direct memory is scarce.
  private static final int SCARCE_BYTES = 8 * 1024;

  /// After writing this many bytes of slices, the outbox yields so that the loop can serve other
  /// clients.
  private static final int SLICES_BYTES_MAX = 256 * 1024;

  private final Loop loop;
  private final BufferPool buffers;
  private final LoopBudgets budgets;
  private final Channel channel;
  private final ChannelOutput wire;
  private byte[] array = NONE;
  private int end;
  private int usualSize; // size of the last write, and initial size of the next array
  // bytes of non-PUBLISH packets, such as acks, written since the outbox was last unblocked
  private int responseBytes;
  private boolean isMarkedDirty;
  private boolean closed;
  private boolean holding;
  // `isBlocked()` returned true although the channel was writable, so the outbox itself must fire
  // the next writability event
  private boolean heldBack;
  // the array was allocated while the budget was full, so each PUBLISH is sent immediately
  private boolean sendsAtOnce;
  // large payloads that must be sent before the packets in `array`; null if there are none
  private @Nullable SlicedOutput sliced;

  /// The length of the packets that [#finish] will send after the slices, or 0 if [#finish] has not
  /// been called.
  private int lastBytes;

  // bytes of the channel's unsent output that are charged to the direct memory budget
  private long chargedBytes;
  private boolean isWaiting; // waiting for the channel to drain, or for the next loop iteration
  private long waitingSinceMillis;
  private @Nullable Probe probe; // set while the connection is traced

  public Outbox(Loop loop, BufferPool buffers, Channel channel) {
    this.loop = loop;
    this.buffers = buffers;
    this.budgets = loop.budgets();
    this.channel = channel;
    this.wire = new ChannelOutput(channel, buffers, this);
  }

  /// @param newProbe the probe that receives all outgoing packets from now on, or null to stop
  ///   tracing
  public void watch(@Nullable Probe newProbe) {
    probe = newProbe;
  }

  /// Passes the buffered packets to the probe, if any, before they are sent.
  private void traceBuffered() {
    if (probe != null) {
      probe.sent(array, end);
    }
  }

  /// Returns the array in which [#room] has reserved space.
  public byte[] array() {
    return array;
  }

  /// Reserves `n` bytes for the caller to fill. The bytes are sent at the end of this event loop
  /// iteration.
  ///
  /// @return the position of the reserved bytes in [#array()]
  public int room(int n) {
    assert loop.inEventLoop();
    if (end + n > array.length) {
      enlarge(n);
    }
    if (!isMarkedDirty) {
      isMarkedDirty = true;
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
      writePending(); // write now, so that bytes the socket accepts do not count toward isBlocked()
    }
    if (array.length == 0) {
      sendsAtOnce = budget.isFull();
      replaceArray(buffers.borrow(isScarce || budget.isHalfFull() ? n : Math.max(n, usualSize)));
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

  /// Called after a whole PUBLISH has been copied into the space that [#room] reserved. Sends the
  /// PUBLISH at once if the memory budget for output buffers is full, because the node may not have
  /// enough memory to buffer a message for each of its subscribers.
  public void onPublishCopied() {
    if (sendsAtOnce && !holding) {
      writePending();
    }
  }

  public void write(Packet packet, ProtocolVersion version) {
    int size = PacketEncoder.size(packet, version);
    int at = room(size);
    PacketEncoder.write(packet, version, array, at);
    responseBytes += size;
    loop.counters().increment(Counter.PACKETS_SENT);
    loop.counters().add(Counter.BYTES_SENT, size);
  }

  public void writeAck(PacketType type, int packetId, int reasonCode, ProtocolVersion version) {
    int at = room(version.isV5() && reasonCode != 0 ? 5 : 4);
    int after = PacketEncoder.writeAck(array, at, type, packetId, reasonCode, version);
    responseBytes += after - at;
    loop.counters().increment(Counter.PACKETS_SENT);
    loop.counters().add(Counter.BYTES_SENT, after - at);
  }

  /// The number of bytes that the client has accepted, counting large payloads and writes through
  /// the Netty channel. Packets that were written directly to the socket are not counted.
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

  /// Disconnects the client after an internal error, so that the error does not hold up other
  /// clients.
  @Override
  public void cutBecauseOf(RuntimeException error) {
    LOG.error("A client is disconnected because of an internal error", error);
    cut();
  }

  // ---- large payloads

  /// Whether a payload of this size must be sent with [#sendDirectly] and [#sendInSlices] instead
  /// of being copied into the outbox.
  public boolean needsSlicing(int payloadBytes) {
    return payloadBytes >= LargePayloads.BYTES_MIN
        && (payloadBytes >= SLICE_BYTES || budgets.directMemory().isScarce());
  }

  /// Whether the socket would accept the collected packets and this many more bytes at once.
  public boolean socketTakes(int bytes) {
    return !hasUnsent() && socketRoomBytes() - end >= bytes;
  }

  /// Returns the free space in the socket's send buffer. May be called from any thread.
  public int socketRoomBytes() {
    return Sockets.sendRoomBytes(channel);
  }

  /// Sends the collected packets, and then as many of these bytes as the socket accepts at once.
  ///
  /// @return the number of accepted bytes. The caller must pass the rest to [#sendInSlices]
  public int sendDirectly(byte[] from, int start, int length) {
    if (closed || sliced != null || !wire.hasPlainSocket()) {
      return 0;
    }
    writePending();
    return wire.writeToSocket(from, start, length);
  }

  /// Sends a payload after the buffered packets. The buffer must end with the header of the
  /// payload's PUBLISH.
  ///
  /// @param payload the payload, which must never be modified
  /// @param sent the number of bytes that [#sendDirectly] has already sent
  public void sendInSlices(byte[] payload, int sent) {
    assert loop.inEventLoop();
    traceBuffered();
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
      writePending();
    }
  }

  private void writeSlices(SlicedOutput output) {
    int bytesLeft = SLICES_BYTES_MAX;
    while (!isWaiting && !closed && !output.isEmpty() && bytesLeft > 0) {
      int written = writeSlice(output);
      if (!closed) { // if the write closed the connection, `output` has already been discarded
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

  /// @return the number of bytes that were passed to the socket or the channel
  private int writeSlice(SlicedOutput output) {
    if (!output.isAtPayload()) {
      wire.writePackets(output.array(), 0, output.remaining());
      return output.remaining();
    }
    // A plain socket is written to directly. A slice goes through the channel only when the socket
    // is full, to make the channel report when there is room again. A small slice is enough for
    // that.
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

  /// Charges the channel's unsent output to the budget, and arranges to continue once that output
  /// has been written.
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
    // Use `schedule` instead of `execute`, so that the loop serves its sockets first.
    var unused = channel.eventLoop().schedule(this::onWaited, 0, TimeUnit.NANOSECONDS);
  }

  private void onWaited() {
    isWaiting = false;
    loop.updateTime();
    try {
      watchUnsent();
      if (!closed && (sliced != null || heldBack)) {
        writePending();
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
  public boolean isFullOfResponses() {
    if (!isBlocked()) {
      responseBytes = 0;
    }
    return responseBytes > RESPONSE_BYTES_MAX;
  }

  /// Called when the client has accepted most of the pending output.
  public void onRoom() {
    responseBytes = 0;
  }

  /// Whether the client's operating system has accepted all output, as far as the broker can tell.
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

  /// Stops sending buffered packets at the end of each event loop iteration, until [#resume] is
  /// called. A full buffer is still sent.
  public void hold() {
    holding = true;
  }

  /// Ends a [#hold], and sends the buffered packets now.
  public void resume() {
    holding = false;
    flush();
  }

  /// Sends the buffered packets, unless [#hold] has suspended sending. Called at the end of an
  /// event loop iteration.
  @Override
  public void flush() {
    assert loop.inEventLoop();
    isMarkedDirty = false;
    if (closed) {
      release();
    } else if (!holding) {
      writePending();
    }
  }

  private void writePending() {
    if (sliced != null) {
      writeSlices(sliced);
      if (sliced != null) {
        return;
      }
      if (lastBytes > 0 && !closed) {
        // discard packets that were added after `finish()`, because no packet may follow DISCONNECT
        end = lastBytes;
        finish();
      }
    }
    if (end > 0) {
      traceBuffered();
      send();
    }
    flushChannel();
    if (heldBack) {
      heldBack = false;
      // Tell the connection that it can send again. Netty does not fire this event, because the
      // channel stayed writable while the outbox was blocked. Fire it after the current reads.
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

  /// Sends all pending output and closes the broker's side of the connection. The caller must
  /// complete the close.
  public void finish() {
    assert loop.inEventLoop();
    if (end > 0 && sliced != null) {
      lastBytes = end;
      return;
    }
    if (end > 0 && !closed) {
      traceBuffered();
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
    usualSize = Math.min(end, ARRAY_MAX / 4);
    end = 0;
    if (array.length > 0) {
      replaceArray(NONE);
    }
  }
}
