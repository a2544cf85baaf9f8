package io.relais.spi.toolkit;

import java.io.IOException;
import java.net.URI;
import java.util.function.Function;

/// Sends POST requests to an [Endpoint], one at a time. It follows no redirects, because they would
/// take the secrets elsewhere. Only Relais implements this, see [Toolkit#http].
///
/// Owner: the thread of its sink. Limits: the endpoint's timeout; reads 2 MiB of a response.
public interface HttpSender extends AutoCloseable {
  /// The size of a request that common proxies accept by default.
  int BODY_BYTES = 1_000_000;

  /// What the server has answered. Its texts can repeat secrets, see [HttpSender#quote].
  interface Response {
    int status();

    String body();

    boolean isSuccess();

    /// Whether the content of the request may be at fault.
    boolean isRefusal();

    /// The `message` or `error` of a JSON body; empty if it has none.
    String message();

    /// The text or number at a JSON pointer like `/results/0/error`; empty if there is none.
    String text(String pointer);

    /// The length of the array at a JSON pointer; 0 if there is none.
    int length(String pointer);

    /// The exception for a response that is no success. It is a [io.relais.spi.Sink.TryLater] if
    /// the header `Retry-After` asks for a pause.
    IOException failure(String message);

    /// @param words describes a response that is no success, like [HttpSender#describe]
    /// @throws IOException if another attempt may succeed
    Bisector.Outcome outcome(Function<Response, String> words) throws IOException;
  }

  /// @param url at the server of the endpoint, because it gets the endpoint's headers
  /// @throws IOException if there is no response, with a message for operators
  Response post(URI url, String contentType, byte[] body) throws IOException, InterruptedException;

  /// A response in words for operators.
  String describe(Response response);

  /// Shortens what the server said, and removes any secrets of the last request from it.
  String quote(String said);

  @Override
  void close();
}
