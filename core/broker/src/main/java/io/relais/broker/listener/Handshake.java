package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.util.concurrent.Future;
import io.relais.broker.access.HeldMemory;
import io.relais.broker.settings.Transport;
import java.io.IOException;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares a connection up to the point where MQTT can begin. The steps are the PROXY header
/// ([#begin]), TLS ([#proxied]) and the WebSocket upgrade ([#secured]). Each of these methods adds
/// the handler for its step, or skips the step if the listener does not need it. Finally,
/// [#upgraded] or [#secured] adds the connection handler.
///
/// Owner: the channel's loop. Limits: the listener's connect timeout applies to all steps together.
/// For a TLS client, the handshake timeout replaces it when the client leaves the [TlsQueue].
/// Memory is charged to the budget for clients that have not logged in.
final class Handshake implements HeldMemory.Holder {
  private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

  static final String FAILED = "listener {}: the handshake with {} failed: {}";
  private static final Cause SLOW =
      new Cause(
          "it did not begin its handshake in time",
          "Check that it uses the transport of this listener. If it is slow, raise connect-timeout.");
  private static final Cause UNTRUSTED =
      new Cause(
          "its address is not in trusted-proxies",
          "Connect through the proxy. If this address is the proxy, add it to the listener's trusted-proxies.");

  private final Listener listener;
  private final HeldMemory memory;
  private final Channel channel;
  private Future<?> deadline;
  private SocketAddress address;
  private @Nullable X509Certificate certificate;
  private boolean secure;
  private boolean forwarded;
  private boolean relayed;
  private @Nullable String reportedName;
  private @Nullable String foreignOrigin;
  private boolean sentServerCertificate;

  /// Whether the connection has been passed to the connection handler or refused.
  private boolean ended;

  Handshake(Listener listener, Channel channel) {
    this.listener = listener;
    this.channel = channel;
    this.memory = listener.strangers(channel.eventLoop());
    this.address = channel.remoteAddress();
    this.deadline = startDeadline(listener.settings().connectTimeout(), SLOW);
    // Run onLeft as a separate task. A decoder may close the channel before it reports its error,
    // which would otherwise be counted as a disconnect by the client.
    channel.closeFuture().addListener(unused -> channel.eventLoop().execute(this::onLeft));
  }

  private Future<?> startDeadline(Duration timeout, Cause cause) {
    long nanos = timeout.toNanos();
    channel.attr(Peer.CONNECT_DEADLINE_NANOS).set(System.nanoTime() + nanos);
    return channel
        .eventLoop()
        .schedule(() -> refuse(Refusal.TIMEOUT, cause), nanos, TimeUnit.NANOSECONDS);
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

  String node() {
    return listener.node();
  }

  OriginRule origins() {
    return listener.origins();
  }

  /// The dashboard's port admits only its own origin.
  boolean admitsAnyOriginWithPassword() {
    return !relayed && listener.admitsAnyOriginWithPassword();
  }

  void begin() {
    if (!settings().transport().isSecure() && !hold(settings().strangerBytes())) {
      return;
    }
    if (!settings().proxyProtocol()) {
      proxied(address, false, null);
    } else if (settings().transport() == Transport.UNIX || isTrustedProxy(address)) {
      ProxyHeader.addTo(channel.pipeline(), this);
    } else {
      refuse(Refusal.PROXY, UNTRUSTED);
    }
  }

  /// Starts the handshake for a browser whose connection is relayed through the dashboard's port.
  /// The dashboard's HTTP server has already handled TLS and checked the origin.
  void beginRelayed(RelayedClient client) {
    relayed = true;
    forwarded = true;
    address = client.address();
    secure = client.secure();
    if (hold(settings().strangerBytes())) {
      secured(null);
    }
  }

  /// @param encrypted whether the client uses TLS to the proxy
  /// @param username the user name from the client certificate that the proxy has verified, or null
  void proxied(SocketAddress client, boolean encrypted, @Nullable String username) {
    forwarded = settings().proxyProtocol();
    reportedName = username;
    address = client;
    secure = encrypted;
    TlsContexts identity = listener.tls();
    PskEngine.Server keys = listener.preSharedKeys();
    if (identity != null) {
      awaitHello(new CertificateResponder(this, identity));
    } else if (keys != null) {
      awaitHello(new PskResponder(this, keys));
    } else {
      secured(null);
    }
  }

  private void awaitHello(ClientHello.Responder<?> responder) {
    secure = true;
    channel
        .pipeline()
        .addLast(new ClientHello<>(this, responder, listener.tlsQueue(channel.eventLoop())));
  }

  /// Counts this client's memory against the budget for clients that have not logged in.
  ///
  /// @param bytes the total memory that the client needs now
  /// @return false if the client was refused
  boolean hold(int bytes) {
    return !ended && memory.hold(this, bytes);
  }

  /// Cancels the deadline while a TLS client waits in the [TlsQueue], because the client is then
  /// waiting for the broker.
  void awaitTls() {
    deadline.cancel(false);
  }

  /// @return false if the client was refused
  boolean beginTls() {
    if (ended) {
      return false;
    }
    deadline = startDeadline(settings().handshakeTimeout(), TlsCauses.SLOW);
    memory.restartTimeout(this);
    return hold(settings().strangerBytes());
  }

  void onServerHello() {
    sentServerCertificate = true;
  }

  /// @param identity the identity of the pre-shared key that the client has
  void securedByKey(String identity) {
    PskSettings psk = settings().psk();
    if (psk != null && psk.identityAsUsername()) {
      reportedName = identity;
    }
    secured(null);
  }

  void secured(@Nullable X509Certificate clientCertificate) {
    certificate = clientCertificate;
    if (settings().transport().isWebSocket()) {
      WebSocketUpgrade.addTo(channel.pipeline(), this);
    } else {
      handOver();
    }
  }

  /// @param encrypted whether the client uses TLS to the proxy
  /// @param origin see [Peer#foreignOrigin]
  void upgraded(
      SocketAddress client, boolean encrypted, boolean showsProxy, @Nullable String origin) {
    foreignOrigin = origin;
    forwarded |= showsProxy;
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
    channel
        .attr(Peer.KEY)
        .set(
            new Peer(
                address,
                socketAddress,
                certificate,
                settings(),
                secure,
                forwarded,
                reportedName,
                relayed,
                foreignOrigin));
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
    refuse(Refusal.MEMORY, Cause.CROWDED_OUT);
  }

  /// Closes the connection immediately. Only the first refusal is counted, and nothing is counted
  /// after the handshake has completed.
  void refuse(Refusal refusal, @Nullable Cause cause) {
    if (count(refusal, cause)) {
      var unused = channel.close();
    }
  }

  /// Handles an exception in a handler. A broken connection counts as a client that has
  /// disconnected.
  void fail(Refusal refusal, Throwable failure) {
    if (!ended) {
      LOG.debug(FAILED, settings().name(), address, failure.toString());
    }
    if (failure instanceof IOException && !(failure instanceof SSLException)) {
      onLeft();
    } else {
      refuse(
          refusal,
          switch (refusal) {
            case PROXY -> ProxyHeader.MALFORMED;
            case HTTP -> WebSocketUpgrade.MALFORMED;
            default ->
                failure instanceof PskEngine.Failure psk
                    ? psk.explanation()
                    : TlsCauses.of(failure);
          });
    }
  }

  /// Called when the client has disconnected. The disconnect is logged for operators only if the
  /// client was sent the server certificate. Earlier disconnects are usually health checks, which
  /// send nothing.
  private void onLeft() {
    refuse(Refusal.ABANDONED, sentServerCertificate ? TlsCauses.LEFT : null);
  }

  /// @return whether the client speaks another protocol, and was refused
  boolean refuseUnless(Cause.Protocol expected, ByteBuf first, Refusal refusal) {
    Cause other = Cause.ofOtherProtocol(expected, first);
    if (other != null) {
      refuse(refusal, other);
    }
    return other != null;
  }

  /// Counts a refusal. The caller must close the connection. Returns false if the connection was
  /// already refused or passed to the connection handler.
  ///
  /// @param cause the cause to log for operators, or null to log none
  boolean count(Refusal refusal, @Nullable Cause cause) {
    if (ended) {
      return false;
    }
    end();
    listener.counters().count(refusal);
    if (cause != null) {
      listener.refusals().onHandshake(address, settings(), cause);
    }
    LOG.debug(
        "listener {}: {} refused: {}",
        settings().name(),
        address,
        cause == null ? "it has disconnected" : cause.reason());
    return true;
  }
}
