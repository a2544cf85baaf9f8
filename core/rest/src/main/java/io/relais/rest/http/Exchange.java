package io.relais.rest.http;

import com.sun.net.httpserver.Headers;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An HTTP request and its response.
///
/// Owner: the virtual thread of the connection.
public final class Exchange {
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private final HttpConnection connection;
  private final RequestHead head;
  private final RequestBody body;
  private final Headers responseHeaders = new Headers();
  private int status = -1;
  private boolean keepAlive;
  private @Nullable AnswerBody responseBody;

  Exchange(HttpConnection connection, RequestHead head) {
    this.connection = connection;
    this.head = head;
    this.body = new RequestBody(connection, head);
    if (body.isRead()) {
      connection.arrived();
    }
  }

  public String getRequestMethod() {
    return head.method();
  }

  public URI getRequestURI() {
    return head.uri();
  }

  public Headers getRequestHeaders() {
    return head.headers();
  }

  public InputStream getRequestBody() {
    return body;
  }

  public boolean isHttp11() {
    return head.isHttp11();
  }

  public boolean isSecure() {
    return connection.isSecure();
  }

  public InetSocketAddress getRemoteAddress() {
    return (InetSocketAddress) connection.socket().getRemoteSocketAddress();
  }

  public InetSocketAddress getLocalAddress() {
    return (InetSocketAddress) connection.socket().getLocalSocketAddress();
  }

  /// Returns the client's [AddressBlock]: its IPv4 address or its IPv6 /64 network. Per-address
  /// limits apply to the whole block.
  public String addressBlock() {
    return connection.address();
  }

  /// Protects the connection from being evicted by a new connection. Call this when the whole
  /// request has arrived and the caller is authenticated.
  public void protectFromEviction() {
    connection.slots().keep(connection);
  }

  /// Whether the client has left, or has sent a body that cannot be read. If not, an `IOException`
  /// during this request is a failure of the node.
  public boolean hasClientFailed() {
    return connection.hasClientFailed();
  }

  public Headers getResponseHeaders() {
    return responseHeaders;
  }

  /// @return the status code, or -1 if the response has not started
  public int getResponseCode() {
    return status;
  }

  /// Starts the response.
  ///
  /// @param length the length of the body, 0 if it is unknown, or -1 if there is no body
  public void sendResponseHeaders(int status, long length) throws IOException {
    if (this.status >= 0) {
      throw new IOException("The response has already started");
    }
    this.status = status;
    connection.arrived();
    boolean isHead = head.method().equals("HEAD");
    AnswerBody.Kind kind;
    if (length < 0 || isHead) {
      kind = AnswerBody.Kind.NONE;
      if (!isHead && status != 204 && status != 304) {
        responseHeaders.set("Content-Length", "0");
      }
    } else if (length > 0) {
      kind = AnswerBody.Kind.LENGTH;
      responseHeaders.set("Content-Length", Long.toString(length));
    } else if (head.isHttp11()) {
      kind = AnswerBody.Kind.CHUNKS;
      responseHeaders.set("Transfer-Encoding", "chunked");
    } else {
      kind = AnswerBody.Kind.CLOSE;
    }
    keepAlive = head.isKeepAlive() && body.isRead() && kind != AnswerBody.Kind.CLOSE;
    if (!keepAlive) {
      responseHeaders.set("Connection", "close");
    }
    if (length != 0) {
      connection.slots().release(connection);
    }
    responseHeaders.set("Date", DATE.format(Instant.now()));
    var text = new StringBuilder("HTTP/1.1 ").append(status).append(" \r\n");
    responseHeaders.forEach(
        (name, values) ->
            values.forEach(value -> text.append(name).append(": ").append(value).append("\r\n")));
    OutputStream out = connection.out();
    out.write(RequestHead.bytes(text.append("\r\n").toString()));
    responseBody = new AnswerBody(out, kind, Math.max(0, length));
  }

  public OutputStream getResponseBody() {
    AnswerBody stream = responseBody;
    if (stream == null) {
      throw new IllegalStateException("The response has not started");
    }
    return stream;
  }

  /// Takes the connection over for another protocol. No further HTTP requests are read from it.
  HttpConnection takeConnection() {
    status = 101;
    connection.arrived();
    return connection;
  }

  /// Flushes the response.
  ///
  /// @return whether another request can follow on this connection
  boolean finish() throws IOException {
    connection.out().flush();
    return keepAlive && responseBody != null && responseBody.isComplete();
  }
}
