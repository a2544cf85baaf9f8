package io.relais.runtime;

import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.security.cert.CertificateException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Sends an HTTP request that is safe to repeat, and retries it once if the connection is lost
/// before the response begins. The retry is needed because a server may close a keep-alive
/// connection at any moment.
///
/// Owner: any thread. Limits: none here. Callers limit their concurrent requests, and set one
/// timeout for both attempts.
public final class RepeatableRequest {
  private RepeatableRequest() {}

  /// Cancelling the result aborts the running attempt.
  public static <T> CompletableFuture<HttpResponse<T>> send(
      HttpClient client, HttpRequest request, BodyHandler<T> body) {
    var result = new CompletableFuture<HttpResponse<T>>();
    var hasResponse = new AtomicBoolean();
    var attempt =
        client.sendAsync(
            request,
            head -> {
              hasResponse.set(true);
              return body.apply(head);
            });
    var unused =
        attempt
            .exceptionallyCompose(
                failure ->
                    !result.isDone() && !hasResponse.get() && isConnectionLost(failure)
                        ? retry(client, request, body, result)
                        : CompletableFuture.failedFuture(failure))
            .whenComplete(
                (response, failure) -> {
                  if (failure == null) {
                    result.complete(response);
                  } else {
                    result.completeExceptionally(failure);
                  }
                });
    var unusedCleanup = result.whenComplete((response, failure) -> attempt.cancel(true));
    return result;
  }

  /// Whether a connection was closed or reset. A retry would not help after other failures.
  public static boolean isConnectionLost(Throwable failure) {
    return switch (failure) {
      case CompletionException e when e.getCause() != null -> isConnectionLost(e.getCause());
      case ConnectException unused -> false;
      case HttpTimeoutException unused -> false;
      case ProtocolException unused -> false;
      case IOException e -> !(e.getCause() instanceof CertificateException);
      default -> false;
    };
  }

  /// Sends the request again with a new client. The other pooled connections may be stale too, and
  /// the JDK's client cannot be forced to open a new connection.
  private static <T> CompletableFuture<HttpResponse<T>> retry(
      HttpClient original, HttpRequest request, BodyHandler<T> body, CompletableFuture<?> result) {
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(original.version()).sslContext(original.sslContext());
    original.connectTimeout().ifPresent(builder::connectTimeout);
    original.proxy().ifPresent(builder::proxy);
    original.executor().ifPresent(builder::executor);
    HttpClient client = builder.build();
    var unused = result.whenComplete((response, failure) -> client.shutdownNow());
    return client.sendAsync(request, body);
  }
}
