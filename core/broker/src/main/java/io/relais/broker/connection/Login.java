package io.relais.broker.connection;

import io.relais.broker.access.Answer;
import io.relais.broker.access.Authentication;
import io.relais.broker.access.AuthenticationSource.Exchange;
import io.relais.broker.access.AuthenticationSource.Step;
import io.relais.broker.access.Client;
import io.relais.broker.access.Grant;
import io.relais.broker.access.Reply;
import io.relais.broker.client.PauseReason;
import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Authenticates a client: by user name and password, by its certificate, or with an exchange of
/// AUTH packets. The client can repeat the AUTH exchange while it is connected.
///
/// Owner: the connection's loop. Responses from authentication sources are handled there too.
final class Login {
  private static final long RETRY_MILLIS_MAX = 1_000;

  /// The maximum size of AUTH data for which an authentication step is retried when too many logins
  /// are waiting. The size is limited because no memory budget covers the data while it waits for
  /// the retry.
  private static final int RETRIED_BYTES_MAX = 1_024;

  private final Authentication authentication;
  private final Loop loop;
  private final Connection connection;
  private @Nullable String method;
  private @Nullable String givenName;
  private @Nullable Exchange exchange;
  private byte @Nullable [] lastData; // the final Authentication Data, to be sent in CONNACK
  private boolean isStepPending; // an authentication source is still processing the last AUTH

  Login(Authentication authentication, Loop loop, Connection connection) {
    this.authentication = authentication;
    this.loop = loop;
    this.connection = connection;
  }

  /// Starts the login, which ends with a call to [Admission#onLoggedIn] or [Admission#refuseLogin].
  ///
  /// @param certificateName the user name from the client's certificate, or null if the certificate
  ///   does not supply the user name
  void begin(Client unverified, Packet.Connect connect, @Nullable String certificateName) {
    givenName = connect.username();
    method = connect.properties().string(Property.AUTHENTICATION_METHOD);
    if (method != null) {
      // A listener that is still starting has no authentication methods yet, so report that it is
      // busy, not that the method is unknown.
      if (authentication.isOpening(unverified.listener())) {
        admission().refuseLogin(Answer.LISTENER_OPENING);
        return;
      }
      exchange = authentication.begin(method, unverified.withUsername(certificateName));
      if (exchange == null) { // [MQTT-4.12.0-1]
        admission()
            .refuseLogin(
                ReasonCode.BAD_AUTHENTICATION_METHOD,
                "the authentication method is not configured");
        return;
      }
      step(exchange, connect.properties().binary(Property.AUTHENTICATION_DATA));
      return;
    }
    connection.reader().pause(PauseReason.ANSWER);
    if (certificateName != null) {
      admission().onLoggedIn(unverified.withUsername(certificateName));
      return;
    }
    authenticate(unverified, connect);
  }

  private void authenticate(Client unverified, Packet.Connect connect) {
    // Treat an empty user name or password as absent, because many tools send empty fields where
    // the user has entered nothing.
    String username = "".equals(connect.username()) ? null : connect.username();
    byte[] password = connect.password();
    boolean isAnonymous = username == null && (password == null || password.length == 0);
    authentication.authenticate(
        unverified,
        username,
        isAnonymous ? null : password,
        new Reply() {
          @Override
          public void accept(Answer answer) {
            onLoop(() -> onAnswer(unverified, connect, answer));
          }

          @Override
          public boolean isWanted() {
            return connection.isConnected();
          }
        });
  }

  private Admission admission() {
    return connection.admission();
  }

  private void onLoop(Runnable task) {
    if (loop.eventLoop().inEventLoop()) {
      task.run();
    } else {
      loop.eventLoop().execute(task);
    }
  }

  private void onAnswer(Client unverified, Packet.Connect connect, Answer answer) {
    if (!connection.life().isOpening()) {
      loop.counters().increment(Counter.LOGINS_ABANDONED);
      return;
    }
    switch (answer) {
      case Answer.Accept(String username, Grant grant) ->
          admission().onLoggedIn(unverified.with(username, grant));
      case Answer.Refuse refuse when refuse == Answer.NO_ROOM && mayWait() ->
          retry(() -> authenticate(unverified, connect));
      case Answer.Refuse refuse -> admission().refuseLogin(refuse);
      case Answer.Abstain() ->
          throw new IllegalStateException("The chain of authentication always decides");
    }
  }

  /// Whether the login deadline leaves time for a retry when authentication is at capacity.
  /// Retrying is better than refusing, because the client would reconnect, which costs another
  /// handshake.
  private boolean mayWait() {
    loop.updateTime();
    return connection.life().isOpening()
        && loop.nowMillis() + 2 * RETRY_MILLIS_MAX < connection.deadlines().deadlineMillis();
  }

  /// Retries after a random delay, so that clients that connected together do not retry together.
  private void retry(Runnable attempt) {
    long millis = ThreadLocalRandom.current().nextLong(RETRY_MILLIS_MAX / 10, RETRY_MILLIS_MAX);
    connection.life().continueConnectAfter(millis, attempt);
  }

  private void step(Exchange currentExchange, byte @Nullable [] data) {
    isStepPending = true;
    currentExchange.step(
        data,
        next ->
            onLoop(
                () -> {
                  boolean isSmall = data == null || data.length <= RETRIED_BYTES_MAX;
                  if (isSmall && next == Step.NO_ROOM && mayWait()) {
                    retry(() -> step(currentExchange, data));
                  } else {
                    onStep(next);
                  }
                }));
  }

  private void onStep(Step next) {
    isStepPending = false;
    Client client = admission().client();
    Lifecycle life = connection.life();
    if (client == null || life.isOver()) {
      return;
    }
    switch (next) {
      case Step.Continue(byte[] data) ->
          connection
              .replies()
              .answer(auth(ReasonCode.CONTINUE_AUTHENTICATION, data)); // [MQTT-4.12.0-2]
      case Step.Accept(String username, Grant grant, byte[] data) -> {
        exchange = null;
        Client known = client.with(username, grant);
        if (life.isOpening()) {
          lastData = data;
          admission().onLoggedIn(known);
          return;
        }
        admission().onReauthenticated(known);
        if (life.isOpen()) { // the connection is no longer open if the new identity was refused
          connection.replies().answer(auth(ReasonCode.SUCCESS, data));
        }
      }
      case Step.Refuse(ReasonCode reason, String detail) -> {
        exchange = null;
        if (life.isOpening()) {
          admission().refuseLogin(reason, detail); // [MQTT-4.12.0-4]
        } else { // [MQTT-4.12.1-2]
          admission().refuseReauthentication(reason, detail);
        }
      }
    }
  }

  /// Whether the client logs in with AUTH packets.
  boolean isExchange() {
    return method != null;
  }

  /// Whether the client may send AUTH before CONNACK.
  boolean awaitsAuth() {
    return exchange != null && !isStepPending;
  }

  /// Continues an AUTH exchange. After CONNACK, the packet can also start a new exchange.
  void onAuth(Packet.Auth auth, Client client) throws MalformedPacket {
    checkMethod(auth); // [MQTT-4.12.0-7]
    if (isStepPending) {
      throw new MalformedPacket(
          ReasonCode.PROTOCOL_ERROR, "The client sent AUTH before it received a response");
    }
    switch (auth.reason()) {
      case REAUTHENTICATE -> {
        if (exchange != null || method == null) {
          throw new MalformedPacket(
              ReasonCode.PROTOCOL_ERROR, "The client sent AUTH 0x19 during an exchange");
        }
        exchange = authentication.beginAgain(method, client);
        if (exchange == null) {
          throw new MalformedPacket(
              ReasonCode.BAD_AUTHENTICATION_METHOD, "the method is no longer configured");
        }
        step(exchange, auth.properties().binary(Property.AUTHENTICATION_DATA));
      }
      case CONTINUE_AUTHENTICATION -> {
        if (exchange == null) {
          throw new MalformedPacket(
              ReasonCode.PROTOCOL_ERROR, "The client sent AUTH 0x18 without starting an exchange");
        }
        step(exchange, auth.properties().binary(Property.AUTHENTICATION_DATA));
      }
      default ->
          throw new MalformedPacket(
              ReasonCode.PROTOCOL_ERROR, "a client may send AUTH only with code 0x18 or 0x19");
    }
  }

  private void checkMethod(Packet.Auth auth) throws MalformedPacket {
    String authMethod = auth.properties().string(Property.AUTHENTICATION_METHOD);
    if (!Objects.equals(method, authMethod)) { // [MQTT-4.12.0-5] [MQTT-4.12.1-1]
      throw new MalformedPacket(
          ReasonCode.PROTOCOL_ERROR, "AUTH has a different authentication method than CONNECT");
    }
  }

  /// Adds the properties of the exchange to CONNACK. [MQTT-4.12.0-5] [MQTT-4.12.0-6]
  void addTo(Properties.Builder properties) {
    addTo(properties, lastData);
  }

  private void addTo(Properties.Builder properties, byte @Nullable [] data) {
    if (method != null) {
      properties.add(Property.AUTHENTICATION_METHOD, method);
      if (data != null) {
        properties.add(Property.AUTHENTICATION_DATA, data);
      }
    }
  }

  private Packet auth(ReasonCode reason, byte @Nullable [] data) {
    Properties.Builder properties = Properties.builder();
    addTo(properties, data);
    return new Packet.Auth(reason, properties.build());
  }

  /// The user name in CONNECT, which may be unverified.
  @Nullable String givenName() {
    return givenName;
  }
}
