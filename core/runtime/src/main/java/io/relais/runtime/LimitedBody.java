package io.relais.runtime;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/// Limits the size of an HTTP response body, and aborts the transfer of a longer one.
///
/// Owner: the HTTP client, which calls the methods sequentially.
public final class LimitedBody<T> implements HttpResponse.BodySubscriber<T> {
  private final HttpResponse.BodySubscriber<T> body;
  private final int bytesMax;
  private final boolean truncates;
  private Flow.@Nullable Subscription subscription;
  private long bytes;

  private LimitedBody(HttpResponse.BodySubscriber<T> body, int bytesMax, boolean truncates) {
    this.body = body;
    this.bytesMax = bytesMax;
    this.truncates = truncates;
  }

  /// Fails a response whose body is too long, like `BodyHandlers.limiting` in Java 25 and later.
  public static <T> HttpResponse.BodyHandler<T> of(
      HttpResponse.BodyHandler<T> handler, int bytesMax) {
    return head -> new LimitedBody<>(handler.apply(head), bytesMax, false);
  }

  /// Keeps the first `bytesMax` bytes of a body that is too long.
  public static <T> HttpResponse.BodyHandler<T> truncating(
      HttpResponse.BodyHandler<T> handler, int bytesMax) {
    return head -> new LimitedBody<>(handler.apply(head), bytesMax, true);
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
    int room = (int) (bytesMax - bytes);
    bytes += parts.stream().mapToLong(ByteBuffer::remaining).sum();
    if (bytes <= bytesMax) {
      body.onNext(parts);
      return;
    }
    if (truncates) {
      ByteBuffer kept = ByteBuffer.allocate(room);
      for (ByteBuffer part : parts) {
        kept.put(part.slice(part.position(), Math.min(part.remaining(), kept.remaining())));
      }
      body.onNext(List.of(kept.flip()));
      body.onComplete();
    } else {
      body.onError(new IOException("body exceeds capacity: " + bytesMax));
    }
    requireNonNull(subscription).cancel();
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
