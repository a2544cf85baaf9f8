package io.relais.spi.toolkit;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// What needs the libraries of Relais, which a plugin cannot see. Only Relais implements this. Any
/// thread may use it, also in the constructor of a settings record.
public interface Toolkit {
  /// @throws IllegalStateException if Relais is not on the class path
  static Toolkit get() {
    return InstalledToolkit.FOUND.orElseThrow(
        () ->
            new IllegalStateException(
                "The toolkit needs Relais on the class path; in tests, add io.relais:relais-junit"));
  }

  /// Makes a text from outside fit for a log: one line, cut after 300 characters.
  static String oneLine(String text) {
    int charsMax = 300;
    String cut = text.length() > charsMax ? text.substring(0, charsMax) + "..." : text;
    return cut.replaceAll("[\\p{Cc}\\p{Cs} ]+", " ").strip();
  }

  /// It connects at its first request.
  HttpSender http(Endpoint endpoint);

  /// Checks the URL of an HTTP service.
  ///
  /// @param insecure allows `http` to another machine
  /// @return what is wrong, as the end of a sentence about a key; null: nothing
  @Nullable String httpUrlProblem(String url, boolean insecure);

  /// Parses a URL with this scheme, or with an `s` after it for TLS. The ports are the defaults.
  ///
  /// @throws IllegalArgumentException with the end of a sentence about a key
  ServerAddress address(String url, String scheme, int port, int tlsPort);

  /// Reads the certificates and the key. The caller must turn on the check of the host name.
  SSLContext tls(ConnectionKeys keys) throws IOException;

  /// The records for a batch, in its order.
  List<SinkRecord> records(Batch batch, RecordFormat format);

  /// A JSON array of objects with `time`, `tags` and `fields`.
  String json(List<Point> points);

  /// Decodes a text file as editors save it: UTF-8 or UTF-16, with or without a byte order mark.
  String text(byte[] file);

  /// The time of day.
  InstantSource clock();
}
