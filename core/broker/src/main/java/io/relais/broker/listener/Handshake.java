package io.relais.broker.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.util.concurrent.Future;
import io.relais.broker.access.HeldMemory;
import java.io.IOException;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares a connection until MQTT can begin. The steps are [#begin], [#proxied], [#secured] and
/// [#upgraded]. Each adds the handler of the next step, or skips it if the listener does not need
/// it. At the end, the connection handler is added.
///
/// Owner: the channel's loop. Limits: the connect timeout of the listener applies to all steps
/// together. It starts again when a client has waited in the [TlsQueue]. The memory counts as that
/// of clients before login.
final class Handshake implements HeldMemory.Holder {
  private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

  private final Listener listener;
  private final HeldMemory memory;
  private final Channel channel;
  private Future<?> deadline;
  private SocketAddress address;
  private @Nullable X509Certificate certificate;
  private boolean secure;

  /// Whether the connection was passed on or refused.
  private boolean ended;

  Handshake(Listener listener, Channel channel) {
    this.listener = listener;
    this.channel = channel;
    this.memory = listener.strangers(channel.eventLoop());
    this.address = channel.remoteAddress();
    this.deadline = startDeadline();
    // As a task, because a decoder may close the channel before it reports the reason.
    channel
        .closeFuture()
        .addListener(
            _ ->
                channel
                    .eventLoop()
                    .execute(() -> refuse(Refusal.ABANDONED, "the client closed the connection")));
  }

  private Future<?> startDeadline() {
    long nanos = listener.settings().connectTimeout().toNanos();
    channel.attr(Peer.CONNECT_DEADLINE_NANOS).set(System.nanoTime() + nanos);
    return channel
        .eventLoop()
        .schedule(
            () -> refuse(Refusal.TIMEOUT, "the handshake took too long"),
            nanos,
            TimeUnit.NANOSECONDS);
  }

  ListenerSettings settings() {
    return listener.settings();
  }

  Channel channel() {
    return channel;
  }

  /// The address of the client, as far as it is known.
  SocketAddress address() {
    return address;
  }

  boolean isTrustedProxy(SocketAddress proxy) {
    return listener.trustedProxies().contains(proxy);
  }

  OriginRule origins() {
    return listener.origins();
  }

  void begin() {
    if (listener.tls() == null && !hold(settings().transport().strangerBytes())) {
      return;
    }
    if (!settings().proxyProtocol()) {
      proxied(address, false);
    } else if (settings().transport() == Transport.UNIX || isTrustedProxy(address)) {
      ProxyHeader.addTo(channel.pipeline(), this);
    } else {
      refuse(Refusal.PROXY, "its address is not in trusted-proxies");
    }
  }

  /// @param encrypted whether the client uses TLS to the proxy
  void proxied(SocketAddress client, boolean encrypted) {
    address = client;
    secure = encrypted;
    TlsIdentity identity = listener.tls();
    if (identity == null) {
      secured(null);
      return;
    }
    secure = true;
    channel
        .pipeline()
        .addLast(new ClientHello(this, identity, listener.tlsQueue(channel.eventLoop())));
  }

  /// @param bytes all the memory that the client needs now
  /// @return false if the client was refused
  boolean hold(int bytes) {
    return !ended && memory.hold(this, bytes);
  }

  /// A TLS client waits for its turn.
  void awaitTls() {
    deadline.cancel(false);
  }

  /// @return false if the client was refused
  boolean beginTls() {
    if (ended) {
      return false;
    }
    deadline = startDeadline();
    memory.beginAnew(this);
    return hold(settings().transport().strangerBytes());
  }

  void secured(@Nullable X509Certificate shown) {
    certificate = shown;
    if (settings().transport().isWebSocket()) {
      WebSocketUpgrade.addTo(channel.pipeline(), this);
    } else {
      handOver();
    }
  }

  /// @param encrypted whether the client uses TLS to the proxy
  void upgraded(SocketAddress client, boolean encrypted) {
    address = client;
    secure |= encrypted;
    handOver();
  }

  private void handOver() {
    if (ended) {
      return;
    }
    end();
    SocketAddress socketAddress = channel.remoteAddress();
    channel.attr(Peer.KEY).set(new Peer(address, socketAddress, certificate, settings(), secure));
    ChannelPipeline pipeline = channel.pipeline();
    pipeline.addLast(listener.connectionHandler(channel));
  }

  private void end() {
    ended = true;
    deadline.cancel(false);
    memory.release(this);
  }

  @Override
  public void onCrowdedOut() {
    refuse(Refusal.MEMORY, "other connections need the memory");
  }

  /// Closes the connection at once. Only the first reason is counted, and none after the handshake.
  void refuse(Refusal refusal, String why) {
    if (count(refusal, why)) {
      var _ = channel.close();
    }
  }

  /// Handles an exception in a handler. If the connection is broken, the client has left.
  void fail(Refusal refusal, Throwable cause) {
    boolean left = cause instanceof IOException && !(cause instanceof SSLException);
    refuse(left ? Refusal.ABANDONED : refusal, "the handshake failed: " + cause);
  }

  /// Counts a refusal. The caller must close the connection. Returns false if it was already
  /// refused or passed on.
  boolean count(Refusal refusal, String why) {
    if (ended) {
      return false;
    }
    end();
    listener.counters().count(refusal);
    listener.refusals().onHandshake(address, settings(), refusal);
    LOG.debug("listener {}: {} refused: {}", settings().name(), address, why);
    return true;
  }
}
