package io.relais.rest.http;

import com.sun.net.httpserver.Headers;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/// The head of a request: the request line and the headers. An ambiguous head is rejected (RFC
/// 9112).
///
/// @param length the length of the body, or [#CHUNKED] if the body uses chunked encoding
record RequestHead(String method, URI uri, boolean isHttp11, Headers headers, long length) {
  static final long CHUNKED = -1;

  private static final int HEADERS_MAX = 100;
  private static final int LENGTH_DIGITS_MAX = 18;
  private static final String TOKEN_SYMBOLS = "!#$%&'*+-.^_`|~";

  /// Converts the text of a head to bytes.
  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /// @param to the position after the empty line that ends the head
  static RequestHead parse(byte[] bytes, int from, int to) throws BadRequestException {
    var headers = new Headers();
    String[] first = null;
    int count = 0;
    for (int at = from; at < to; ) {
      int end = at;
      while (bytes[end] != '\n') {
        end++;
      }
      int length = end - at - (end > at && bytes[end - 1] == '\r' ? 1 : 0);
      String line = new String(bytes, at, length, StandardCharsets.ISO_8859_1);
      at = end + 1;
      if (first == null) {
        first = line.split(" ", -1);
      } else if (!line.isEmpty()) {
        if (++count > HEADERS_MAX) {
          throw new BadRequestException(
              431,
              "Request header fields too large",
              "A request can have up to " + HEADERS_MAX + " headers",
              Refusals.Reason.HEAD);
        }
        header(line, headers);
      }
    }
    if (first == null
        || first.length != 3
        || !isToken(first[0])
        || !first[2].startsWith("HTTP/1.")) {
      throw BadRequestException.malformed(
          "The request line is not of the form 'GET /path HTTP/1.1'");
    }
    boolean http11 = !first[2].equals("HTTP/1.0");
    int hosts = headers.getOrDefault("Host", List.of()).size();
    if (hosts > 1 || (hosts == 0 && http11)) {
      throw BadRequestException.malformed(
          "A request needs exactly one Host header, but this one has " + hosts);
    }
    return new RequestHead(first[0], uri(first[1]), http11, headers, length(headers, http11));
  }

  private static void header(String line, Headers into) throws BadRequestException {
    int colon = line.indexOf(':');
    if (colon < 0 || !isToken(line.substring(0, colon))) {
      throw BadRequestException.malformed("A header is not of the form 'Name: value'");
    }
    String value = line.substring(colon + 1).strip();
    if (value.chars().anyMatch(c -> (c < ' ' && c != '\t') || c == 0x7F)) {
      throw BadRequestException.malformed("A header contains a control character");
    }
    into.add(line.substring(0, colon), value);
  }

  private static boolean isToken(String text) {
    return !text.isEmpty()
        && text.chars()
            .allMatch(
                c ->
                    (c >= 'a' && c <= 'z')
                        || (c >= 'A' && c <= 'Z')
                        || (c >= '0' && c <= '9')
                        || TOKEN_SYMBOLS.indexOf(c) >= 0);
  }

  private static URI uri(String target) throws BadRequestException {
    try {
      var uri = new URI(withEncodedQuery(target));
      String path = uri.getRawPath();
      if (path != null && path.startsWith("/") && !target.startsWith("//")) {
        return uri;
      }
    } catch (URISyntaxException e) {
      // reported by the throw below
    }
    throw BadRequestException.malformed("The request URL is not encoded correctly");
  }

  /// Percent-encodes the characters that clients such as `curl` leave as they are in a query, but
  /// that [URI] rejects or misreads.
  private static String withEncodedQuery(String target) {
    var encoded = new StringBuilder(target.length());
    boolean isInQuery = false;
    for (int i = 0; i < target.length(); i++) {
      char next = target.charAt(i);
      if (isInQuery && (next > 0x7F || "\"#<>\\^`{|}".indexOf(next) >= 0)) {
        encoded.append('%').append(HexFormat.of().toHexDigits((byte) next));
      } else {
        encoded.append(next);
      }
      isInQuery |= next == '?';
    }
    return encoded.toString();
  }

  private static long length(Headers headers, boolean http11) throws BadRequestException {
    List<String> codings = headers.getOrDefault("Transfer-Encoding", List.of());
    List<String> lengths = headers.getOrDefault("Content-Length", List.of());
    if (!codings.isEmpty()) {
      if (!http11
          || !lengths.isEmpty()
          || codings.size() > 1
          || !codings.getFirst().toLowerCase(Locale.ROOT).equals("chunked")) {
        throw BadRequestException.malformed(
            "Transfer-Encoding must be 'chunked' or left out, and must not be combined with"
                + " Content-Length");
      }
      return CHUNKED;
    }
    if (lengths.isEmpty()) {
      return 0;
    }
    String length = lengths.getFirst();
    if (lengths.size() > 1
        || length.isEmpty()
        || length.length() > LENGTH_DIGITS_MAX
        || !length.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw BadRequestException.malformed("Content-Length is not a number");
    }
    return Long.parseLong(length);
  }

  /// Whether the client wants to keep the connection open for another request.
  boolean isKeepAlive() {
    return isHttp11
        && headers.getOrDefault("Connection", List.of()).stream()
            .noneMatch(value -> value.toLowerCase(Locale.ROOT).contains("close"));
  }

  boolean waitsForContinue() {
    String expected = headers.getFirst("Expect");
    return isHttp11 && expected != null && expected.equalsIgnoreCase("100-continue");
  }
}
