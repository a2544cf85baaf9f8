package io.relais.spi.toolkit;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Gives plugins access to HTTP, TLS and JSON functions. They are built on Relais's own libraries,
/// which a plugin cannot call directly because its class loader does not see them. Only Relais
/// implements this interface.
///
/// The toolkit is thread-safe. It needs no running node, so it can also be used in the constructor
/// of a plugin's settings record, for example to validate a URL.
public interface Toolkit {
  /// Returns the shared instance.
  ///
  /// @throws IllegalStateException If Relais is not on the class path. In tests, add the dependency
  ///   `io.relais:relais-junit`.
  static Toolkit get() {
    return InstalledToolkit.FOUND.orElseThrow(
        () ->
            new IllegalStateException(
                "The toolkit needs Relais on the class path; in tests, add io.relais:relais-junit"));
  }

  /// Makes an untrusted string safe for a log. It truncates the string after 300 characters, and
  /// replaces each run of spaces and control characters, including line breaks, with one space.
  ///
  /// @return A single line, which ends with `...` if it was truncated.
  static String oneLine(String text) {
    int charsMax = 300;
    String cut = text.length() > charsMax ? text.substring(0, charsMax) + "..." : text;
    return cut.replaceAll("[\\p{Cc}\\p{Cs} ]+", " ").strip();
  }

  /// Creates a sender for an HTTP endpoint. The sender connects at its first request, so you can
  /// call this method from [io.relais.spi.Sink.Settings#open].
  ///
  /// @return A new sender, which the caller must close.
  HttpSender http(Endpoint endpoint);

  /// Validates the URL of an HTTP service. The URL must use `http` or `https`, and must not contain
  /// a user name or password.
  ///
  /// @param url The URL to check.
  /// @param insecure Whether to allow unencrypted `http` to another machine.
  /// @return An error message that is written to follow the name of the setting that holds the URL,
  ///   or null if the URL is valid.
  @Nullable String httpUrlProblem(String url, boolean insecure);

  /// Parses the URL of a server. The URL can list several hosts, separated by commas, and must not
  /// contain a user name or password.
  ///
  /// @param url The URL, such as `kafka://a:9092,b:9092`.
  /// @param scheme The expected scheme, such as `kafka`. The same scheme followed by `s` selects
  ///   TLS.
  /// @param port The default port without TLS.
  /// @param tlsPort The default port with TLS.
  /// @throws IllegalArgumentException If the URL is invalid. The exception's message is written to
  ///   follow the name of the setting that holds the URL.
  ServerAddress address(String url, String scheme, int port, int tlsPort);

  /// Creates a TLS context from the `ca`, `certificate` and `certificate-key` settings. The context
  /// does not verify host names, so the caller must enable that check in its client library.
  ///
  /// @throws IOException If a file cannot be read, or its content is invalid.
  SSLContext tls(ConnectionKeys keys) throws IOException;

  /// Converts a batch to the [records][SinkRecord] that a sink sends, in the order of the batch's
  /// messages. To convert and send a batch in one step, use [RecordFormat#write].
  List<SinkRecord> records(Batch batch, RecordFormat format);

  /// Formats points as a JSON array. Each element is an object with the properties `time` (ISO
  /// 8601, in UTC), `tags` and `fields`.
  String json(List<Point> points);

  /// Decodes the content of a text file. The file is in UTF-8, unless it begins with the byte order
  /// mark of UTF-16.
  ///
  /// @param file The content of the file.
  /// @throws IllegalArgumentException If the content is not valid text. The exception's message
  ///   names the line, and is written to follow the name of the file.
  String text(byte[] file);

  /// Returns the wall clock that Relais uses.
  InstantSource clock();
}
