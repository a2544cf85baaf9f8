package io.relais.node.extension;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.Grant;
import io.relais.broker.access.Groups;
import io.relais.broker.access.Reply;
import io.relais.connectors.Remote;
import io.relais.protocol.ReasonCode;
import io.relais.spi.Authenticator;
import io.relais.spi.Authenticator.LoginAnswer;
import io.relais.spi.Authorizer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adapts a plugin's [Authenticator] to an authentication source.
public record GuardedAuthenticator(
    String name,
    Authenticator authenticator,
    PluginGuard guard,
    Duration limit,
    Supplier<NodeBroker> broker)
    implements AuthenticationSource, AutoCloseable {
  @Override
  public void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
    if (username == null
        && (password == null || !(authenticator instanceof Authenticator.Detailed))) {
      reply.accept(Answer.ABSTAIN);
      return;
    }
    byte[] given = password == null ? new byte[0] : password.clone();
    guard
        .call(
            authenticator,
            "authenticate",
            limit,
            () -> answer(callPlugin(new PluginClient(client, broker.get()), username, given)),
            Authorizer.TryLater.class)
        .whenComplete(
            (answer, failure) ->
                reply.accept(
                    failure == null
                        ? answer
                        : new Answer.Refuse(
                            ReasonCode.SERVER_UNAVAILABLE, String.valueOf(failure.getMessage()))));
  }

  private LoginAnswer callPlugin(PluginClient client, @Nullable String username, byte[] password)
      throws Exception {
    return authenticator instanceof Authenticator.Detailed detailed
        ? requireNonNull(detailed.answer(client, username, password), "it returned null")
        : new LoginAnswer(
            authenticator.authenticate(client, requireNonNull(username), password),
            username,
            Set.of(),
            null,
            null);
  }

  private Answer answer(LoginAnswer response) {
    String problem = Groups.problem(List.copyOf(response.groups()));
    if (problem != null) {
      throw new IllegalArgumentException("The list of groups " + problem);
    }
    long endMillis =
        response.expiresAt() == null
                || response.expiresAt().getEpochSecond() > Long.MAX_VALUE / 2_000
            ? Long.MAX_VALUE
            : response.expiresAt().toEpochMilli();
    return switch (response.decision()) {
      case ACCEPT ->
          endMillis <= guard.clock.millis()
              ? refusal("the login has expired")
              : new Answer.Accept(
                  response.username(),
                  new Grant(endMillis, null, response.groups(), Grant.Origin.ELSEWHERE));
      case REFUSE ->
          refusal(Remote.oneLine(requireNonNullElse(response.reason(), "wrong password")));
      case UNKNOWN -> Answer.ABSTAIN;
    };
  }

  private Answer refusal(String reason) {
    return new Answer.Refuse(
        ReasonCode.BAD_USER_NAME_OR_PASSWORD,
        guard.name().equals(HostExtensions.NAME)
            ? reason
            : reason + ", according to the plugin " + guard.name());
  }

  @Override
  public void close() {
    guard.close(authenticator);
  }
}
