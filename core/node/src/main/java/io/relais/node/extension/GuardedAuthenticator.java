package io.relais.node.extension;

import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.Reply;
import io.relais.protocol.ReasonCode;
import io.relais.spi.Authenticator;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// An [Authenticator] as a source of users.
public record GuardedAuthenticator(
    String name, Authenticator authenticator, PluginGuard guard, Duration limit)
    implements AuthenticationSource, AutoCloseable {
  @Override
  public void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
    if (username == null) {
      reply.accept(Answer.ABSTAIN);
      return;
    }
    byte[] given = password == null ? new byte[0] : password.clone();
    guard
        .call(
            "authenticate",
            limit,
            () -> authenticator.authenticate(new PluginClient(client), username, given))
        .whenComplete(
            (decision, failure) ->
                reply.accept(
                    failure == null
                        ? answer(decision, username)
                        : new Answer.Refuse(
                            ReasonCode.SERVER_UNAVAILABLE, String.valueOf(failure.getMessage()))));
  }

  private Answer answer(Authenticator.Decision decision, String username) {
    return switch (decision) {
      case ACCEPT -> new Answer.Accept(username);
      case REFUSE ->
          new Answer.Refuse(
              ReasonCode.BAD_USER_NAME_OR_PASSWORD,
              guard.name().equals(HostExtensions.NAME)
                  ? "wrong password"
                  : "wrong password, says the plugin " + guard.name());
      case UNKNOWN -> Answer.ABSTAIN;
    };
  }

  @Override
  public void close() {
    guard.close(authenticator);
  }
}
