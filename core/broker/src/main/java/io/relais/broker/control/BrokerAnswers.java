package io.relais.broker.control;

import io.relais.broker.administration.Administration;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Waits for responses from the broker. Must be called only on virtual threads.
public final class BrokerAnswers {
  private static final long WAIT_SECONDS = 30;

  private BrokerAnswers() {}

  public static <T extends @Nullable Object> T await(CompletableFuture<T> response) {
    try {
      return response.get(WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw ApiException.unavailable(
          "The broker did not respond within "
              + WAIT_SECONDS
              + " s; if you have changed something, it may still take effect");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiException.unavailable("The node is stopping");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Administration.Refused refused) {
        String message = String.valueOf(refused.getMessage());
        throw switch (refused.reason()) {
          case TOPIC_NAME_INVALID -> ApiException.invalid("topic", message);
          case PACKET_TOO_LARGE -> ApiException.tooLarge(message);
          case NOT_AUTHORIZED -> ApiException.forbidden(message);
          default -> ApiException.unavailable(message);
        };
      }
      throw new IllegalStateException("The broker failed to respond", e.getCause());
    }
  }

  /// Waits for the outcome of a command.
  ///
  /// @return whether the command's target existed
  public static boolean found(CompletableFuture<Outcome> response) {
    return switch (await(response)) {
      case Outcome.Found(boolean found) -> found;
      case Outcome.Refused refused ->
          throw refused.reason() == ReasonCode.QUOTA_EXCEEDED
              ? ApiException.conflict(refused.why())
              : ApiException.unavailable(refused.why());
      case Outcome other -> throw new IllegalStateException("Unexpected " + other);
    };
  }
}
