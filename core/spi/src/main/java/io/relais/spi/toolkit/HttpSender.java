package io.relais.spi.toolkit;

import java.io.IOException;
import java.net.URI;
import java.util.function.Function;

/// Sends HTTP POST requests to an [Endpoint]. Get an instance from [Toolkit#http], and close it
/// when the sink closes. Only Relais implements this interface.
///
/// The sender does not follow redirects, because a redirect could send the endpoint's secrets to
/// another server. Each request is limited by the endpoint's timeout, and at most 2 MiB of a
/// response body is read.
///
/// A sender is not thread-safe. Use it within the calls of one sink, for one request at a time.
public interface HttpSender extends AutoCloseable {
  /// A request body size, in bytes, that common proxies accept in their default configuration. The
  /// sender does not enforce it. Pass it to [Bisector#ofPoints] to limit each request to about this
  /// size.
  int BODY_BYTES = 1_000_000;

  /// An HTTP response. The server can echo secrets in it, so pass its strings through
  /// [HttpSender#quote] before you show or log them.
  interface Response {
    /// Returns the HTTP status code.
    int status();

    /// Returns the first 2 MiB of the body, decoded as UTF-8.
    String body();

    /// Returns whether the status code is 2xx.
    boolean isSuccess();

    /// Returns whether the status code is an error that the content of the request may have caused,
    /// so that resending the same content would probably fail again. This is true for the status
    /// codes 400, 403, 406, 409, 413, 415, 422 and 451.
    boolean isRefusal();

    /// Returns the `message` or `error` property of a JSON body, or an empty string if there is
    /// neither.
    String message();

    /// Reads a string or number from a JSON body.
    ///
    /// @param pointer A JSON pointer, such as `/results/0/error`.
    /// @return The value as a string, or an empty string if there is no such value.
    String text(String pointer);

    /// Reads the length of an array in a JSON body.
    ///
    /// @param pointer A JSON pointer, such as `/results`.
    /// @return The number of elements, or 0 if there is no such array.
    int length(String pointer);

    /// Creates the exception that a sink should throw for an unsuccessful response.
    ///
    /// @param message The message for operators, usually from [HttpSender#describe].
    /// @return A [io.relais.spi.Sink.TryLater] for 429, 503 or a `Retry-After` delay, otherwise a
    ///   plain `IOException`.
    IOException failure(String message);

    /// Converts this response to the result of a [Bisector.Attempt].
    ///
    /// @param words A function, such as [HttpSender#describe], that turns an unsuccessful response
    ///   into a message for operators.
    /// @return [Bisector.Stored#ALL] for a success, or a [Bisector.Refused] for a
    ///   [refusal][#isRefusal]. The refusal's [Bisector.Fault] is `PERMISSION` for status 403,
    ///   `SIZE` for 413, and otherwise `SOME_ITEMS`.
    /// @throws IOException For any other status, because another attempt may succeed. The exception
    ///   comes from [#failure].
    Bisector.Outcome outcome(Function<Response, String> words) throws IOException;
  }

  /// Sends a POST request with the endpoint's headers, and waits for the response.
  ///
  /// @param url The URL of the request. It must point to the endpoint's server, because the request
  ///   contains the endpoint's secrets.
  /// @param contentType The value of the `Content-Type` header.
  /// @param body The request body.
  /// @return The response, whatever its status code.
  /// @throws IOException If the request cannot be sent, or no response arrives in time. The message
  ///   is suitable for operators.
  /// @throws InterruptedException If the thread is interrupted.
  Response post(URI url, String contentType, byte[] body) throws IOException, InterruptedException;

  /// Describes a response for operators, without secrets. The description has the server's address,
  /// the status code, the server's error message, and advice for common errors.
  String describe(Response response);

  /// Makes a string from the server safe to show or log. The server may echo credentials, so this
  /// method removes the secrets that were sent in the most recent request, and shortens the string
  /// with [Toolkit#oneLine].
  ///
  /// @param serverText A string from a response.
  String quote(String serverText);

  /// Closes the sender's connections.
  @Override
  void close();
}
