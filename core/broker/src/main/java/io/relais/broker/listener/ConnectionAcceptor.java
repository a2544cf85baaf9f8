package io.relais.broker.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.TokenBucket;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the connections that a listener accepts. It counts them, and refuses connections above
/// the limits. It pauses accepting if the system cannot accept more, or while [#WAITING_MAX]
/// clients are waiting for their TLS handshake. Refused connections are closed gracefully, see
/// [LingeringClose]. If [#LINGERING_MAX] of them are already closing, further ones are closed
/// immediately.
///
/// Owner: the acceptor's loop. All loops update the numbers of open and waiting connections.
@ChannelHandler.Sharable // shared by the server sockets of one listener
final class ConnectionAcceptor extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);

  /// Marks a connection that is refused.
  static final AttributeKey<Refusal> REFUSED =
      AttributeKey.valueOf(ConnectionAcceptor.class, "refused");

  static final int WAITING_MAX = 1_024;
  static final long PAUSE_MILLIS = 500;
  private static final int LINGERING_MAX = 256;

  /// The current limits. Only the acceptor's loop uses the token bucket.
  private record Limits(ListenerSettings settings, @Nullable TokenBucket rate) {}

  private volatile Limits limits;
  private final ListenerCounters counters;
  private final Clock clock;
  private final BooleanSupplier isHeld;
  private final Interval errorLog;
  private final AtomicInteger open = new AtomicInteger();
  private final AtomicInteger lingering = new AtomicInteger();
  private final AtomicInteger waiting = new AtomicInteger();
  private final List<ChannelHandlerContext> sockets = new CopyOnWriteArrayList<>();
  private final Set<ChannelHandlerContext> pausing = new HashSet<>();

  ConnectionAcceptor(
      ListenerSettings settings, ListenerCounters counters, Clock clock, BooleanSupplier isHeld) {
    this.isHeld = isHeld;
    this.counters = counters;
    this.clock = clock;
    errorLog = new Interval(clock, Duration.ofMinutes(1));
    this.limits = limits(settings);
  }

  private Limits limits(ListenerSettings settings) {
    int perSecond = settings.connectionsPerSecond();
    return new Limits(settings, perSecond == 0 ? null : TokenBucket.perSecond(clock, perSecond));
  }

  /// Changes the limits for new connections. May be called from any thread.
  void change(ListenerSettings settings) {
    limits = limits(settings);
  }

  int open() {
    return open.get();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    sockets.add(ctx);
    acceptOrPause(ctx);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    sockets.remove(ctx);
  }

  /// Adjusts the number of clients that are waiting in a [TlsQueue]. May be called from any thread.
  void addWaiting(int change) {
    int before = waiting.getAndAdd(change);
    if ((before < WAITING_MAX) != (before + change < WAITING_MAX)) {
      reconsider();
    }
  }

  /// Re-evaluates whether each server socket should accept connections or pause. May be called from
  /// any thread.
  void reconsider() {
    sockets.forEach(socket -> socket.executor().execute(() -> acceptOrPause(socket)));
  }

  private void acceptOrPause(ChannelHandlerContext socket) {
    socket
        .channel()
        .config()
        .setAutoRead(
            waiting.get() < WAITING_MAX && !pausing.contains(socket) && !isHeld.getAsBoolean());
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    Channel accepted = (Channel) message;
    counters.countAccepted();
    Limits current = limits;
    TokenBucket rate = current.rate;
    if (rate != null && !rate.take()) {
      refuse(ctx, accepted, Refusal.RATE);
    } else if (open.get() >= current.settings.maximumConnections()) {
      refuse(ctx, accepted, Refusal.LIMIT);
    } else {
      DescriptorGap.keepBehind(accepted);
      open.incrementAndGet();
      accepted.closeFuture().addListener(unused -> open.decrementAndGet());
      ctx.fireChannelRead(accepted);
    }
  }

  private void refuse(ChannelHandlerContext ctx, Channel accepted, Refusal refusal) {
    counters.count(refusal);
    LOG.debug(
        "listener {}: {} refused: {}", limits.settings.name(), accepted.remoteAddress(), refusal);
    if (lingering.get() >= LINGERING_MAX) {
      accepted.unsafe().closeForcibly();
      return;
    }
    lingering.incrementAndGet();
    accepted.closeFuture().addListener(unused -> lingering.decrementAndGet());
    accepted.attr(REFUSED).set(refusal);
    ctx.fireChannelRead(accepted);
  }

  /// Pauses accepting after an error. A connection that the system cannot accept stays in the
  /// accept queue, so without a pause the next attempt would follow immediately.
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    counters.count(Refusal.ACCEPT);
    if (errorLog.tryStart()) {
      if (cause instanceof IOException) {
        LOG.error(
            "listener {}: connections have to wait, because the system cannot accept them: {}. If"
                + " the process has reached its limit of open files ({} connections are open),"
                + " raise it with `ulimit -n`, or with LimitNOFILE for a service",
            limits.settings.name(),
            cause.getMessage(),
            open.get());
      } else {
        LOG.error("listener {}: cannot accept connections", limits.settings.name(), cause);
      }
    }
    if (pausing.add(ctx)) {
      acceptOrPause(ctx);
      var unused =
          ctx.executor()
              .schedule(
                  () -> {
                    pausing.remove(ctx);
                    acceptOrPause(ctx);
                  },
                  PAUSE_MILLIS,
                  TimeUnit.MILLISECONDS);
    }
  }
}
