package io.relais.runtime;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/// Fails an HTTP response whose body is too long, like `BodyHandlers.limiting` in Java 25 and
/// later.
///
/// Owner: the HTTP client, which calls the methods sequentially.
public final class LimitedBody<T> implements HttpResponse.BodySubscriber<T> {
  private final HttpResponse.BodySubscriber<T> body;
  private final long bytesMax;
  private Flow.@Nullable Subscription subscription;
  private long bytes;

  private LimitedBody(HttpResponse.BodySubscriber<T> body, long bytesMax) {
    this.body = body;
    this.bytesMax = bytesMax;
  }

  public static <T> HttpResponse.BodyHandler<T> of(
      HttpResponse.BodyHandler<T> handler, long bytesMax) {
    return head -> new LimitedBody<>(handler.apply(head), bytesMax);
  }

  @Override
  public CompletionStage<T> getBody() {
    return body.getBody();
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    body.onSubscribe(given);
  }

  @Override
  public void onNext(List<ByteBuffer> parts) {
    if (bytes > bytesMax) {
      return;
    }
    bytes += parts.stream().mapToLong(ByteBuffer::remaining).sum();
    if (bytes <= bytesMax) {
      body.onNext(parts);
    } else {
      body.onError(new IOException("body exceeds capacity: " + bytesMax));
      requireNonNull(subscription).cancel();
    }
  }

  @Override
  public void onError(Throwable failure) {
    if (bytes <= bytesMax) {
      body.onError(failure);
    }
  }

  @Override
  public void onComplete() {
    if (bytes <= bytesMax) {
      body.onComplete();
    }
  }
}
