package io.relais.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.rest.http.Refusals;
import io.relais.rest.http.WebServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the files of a small dashboard are served. Requests are sent as raw bytes, because a
/// client library would correct malformed requests.
class DashboardTest {
  private static final String PAGE = "<!doctype html><title>Relais</title>" + " ".repeat(500);
  private static final String SCRIPT = "const text = 'é';\n".repeat(100);
  private static final String MANUAL_PAGE = "<h1>Manual é</h1>";
  private static final String BROWSER = "Accept: text/html,application/xhtml+xml,*/*;q=0.8";

  @TempDir private Path folder;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final List<WebServer> servers = new ArrayList<>();
  private final List<URLClassLoader> loaders = new ArrayList<>();

  @BeforeEach
  void build() throws IOException {
    file("index.html", PAGE.getBytes(UTF_8));
    file("index.html.gz", zipped(PAGE));
    file("assets/index-D5dB.js", SCRIPT.getBytes(UTF_8));
    file("assets/index-D5dB.js.gz", zipped(SCRIPT));
    file("assets/inter-4f.woff2", new byte[] {1, 2, 3});
    file("manual/index.html.gz", zipped(MANUAL_PAGE));
    file("manual/mqtt-3.1.html.gz", zipped(MANUAL_PAGE));
    file("manual/images/topics.png", new byte[] {4, 5, 6});
    file("icon.svg", "<svg/>".getBytes(UTF_8));
    file(
        "files.txt",
        """
        assets/index-D5dB.js
        assets/index-D5dB.js.gz
        assets/inter-4f.woff2
        icon.svg
        index.html
        index.html.gz
        """
            .getBytes(UTF_8));
  }

  @AfterEach
  void close() throws IOException {
    servers.forEach(WebServer::close);
    timer.shutdownNow();
    for (URLClassLoader loader : loaders) {
      loader.close();
    }
  }

  private void file(String name, byte[] bytes) throws IOException {
    Path file = folder.resolve("io/relais/dashboard/web").resolve(name);
    Files.createDirectories(file.getParent());
    Files.write(file, bytes);
  }

  private static byte[] zipped(String text) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var zip = new GZIPOutputStream(bytes)) {
      zip.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  /// @param headers the response headers, with lowercase names
  private record Answer(int status, Map<String, String> headers, byte[] body) {
    String text() {
      return new String(body, UTF_8);
    }

    String policy() {
      return headers.getOrDefault("content-security-policy", "");
    }
  }

  private InetSocketAddress serve(Path classes) throws IOException {
    var loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, null);
    loaders.add(loader);
    var dashboard = new Dashboard(loader, TrustedProxies.NONE, Duration.ofDays(1));
    var server =
        new WebServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, new Refusals());
    servers.add(server);
    server.start(dashboard, timer);
    return server.address();
  }

  private Answer get(String path, String... headers) throws IOException {
    return send("GET", path, "relais.test:18083", headers);
  }

  private Answer send(String method, String path, String host, String... headers)
      throws IOException {
    return send(serve(folder), method, path, host, headers);
  }

  private static Answer send(
      InetSocketAddress to, String method, String path, String host, String... headers)
      throws IOException {
    var request = new StringBuilder();
    request.append("%s %s HTTP/1.1\r\nConnection: close\r\n".formatted(method, path));
    request.append("Host: ").append(host).append("\r\n");
    for (String header : headers) {
      request.append(header).append("\r\n");
    }
    try (var socket = new Socket(to.getAddress(), to.getPort())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(request.append("\r\n").toString().getBytes(UTF_8));
      byte[] response = socket.getInputStream().readAllBytes();
      String text = new String(response, ISO_8859_1);
      int end = text.indexOf("\r\n\r\n");
      List<String> head = text.substring(0, end).lines().toList();
      Map<String, String> named = new TreeMap<>();
      for (String line : head.subList(1, head.size())) {
        int colon = line.indexOf(':');
        named.put(
            line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
      }
      return new Answer(
          Integer.parseInt(head.getFirst().split(" ", -1)[1]),
          named,
          text.substring(end + 4).getBytes(ISO_8859_1));
    }
  }

  @Test
  void the_index_page_is_served_to_any_client_and_must_be_revalidated() throws IOException {
    Answer response = get("/", "Accept: */*");

    assertThat(response.status()).isEqualTo(200);
    assertThat(response.text()).isEqualTo(PAGE);
    assertThat(response.headers())
        .containsEntry("content-type", "text/html; charset=utf-8")
        .containsEntry("cache-control", "no-cache")
        .containsEntry("vary", "Accept-Encoding")
        .containsKey("etag")
        .doesNotContainKey("content-encoding");
    assertThat(get("/index.html").text()).isEqualTo(PAGE);
  }

  @Test
  void files_with_hashed_names_are_cached_as_immutable() throws IOException {
    Answer script = get("/assets/index-D5dB.js");
    Answer font = get("/assets/inter-4f.woff2", "Accept-Encoding: gzip");

    assertThat(script.text()).isEqualTo(SCRIPT);
    assertThat(script.headers())
        .containsEntry("content-type", "text/javascript; charset=utf-8")
        .containsEntry("cache-control", "public, max-age=31536000, immutable");
    assertThat(font.body()).containsExactly(1, 2, 3);
    assertThat(font.headers())
        .containsEntry("content-type", "font/woff2")
        .doesNotContainKeys("content-encoding", "vary");
    assertThat(get("/icon.svg").headers())
        .containsEntry("content-type", "image/svg+xml")
        .containsEntry("cache-control", "no-cache");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "gzip | true",
        "gzip, deflate, br, zstd | true",
        "br;q=1.0, GZIP;q=0.5 | true",
        "* | true",
        "gzip;q=0 | false",
        "*;q=1, gzip; q=0.00 | false",
        "br | false",
        "identity | false",
      })
  void gzip_is_sent_only_to_clients_that_accept_it(String accepted, boolean taken)
      throws IOException {
    Answer response = get("/assets/index-D5dB.js", "Accept-Encoding: " + accepted);

    assertThat(response.headers().get("content-encoding")).isEqualTo(taken ? "gzip" : null);
    byte[] plain =
        taken
            ? new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes()
            : response.body();
    assertThat(plain).isEqualTo(SCRIPT.getBytes(UTF_8));
  }

  @Test
  void a_matching_etag_returns_not_modified() throws IOException {
    String plain = get("/").headers().get("etag");
    String zipped = get("/", "Accept-Encoding: gzip").headers().get("etag");

    Answer same = get("/", "If-None-Match: \"x\", W/" + plain);
    Answer other = get("/", "If-None-Match: " + zipped);

    assertThat(zipped).isNotEqualTo(plain);
    assertThat(same.status()).isEqualTo(304);
    assertThat(same.body()).isEmpty();
    assertThat(same.headers()).containsEntry("etag", plain).containsKey("content-security-policy");
    assertThat(other.status()).isEqualTo(200);
    assertThat(get("/", "Accept-Encoding: gzip", "If-None-Match: " + zipped).status())
        .isEqualTo(304);
    assertThat(get("/", "If-None-Match: *").status()).isEqualTo(304);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/clients",
        "/clients/plant%2Fline%201",
        "/clients/..%2F..%2Fetc%2Fpasswd",
        "/clients/%3Cscript%3E",
        "/topics?filter=a/b",
        "/apiary",
      })
  void other_paths_return_the_index_page_only_if_the_client_accepts_html(String path)
      throws IOException {
    Answer page = get(path, BROWSER);
    Answer image = get(path, "Accept: image/avif,*/*;q=0.8");

    assertThat(page.status()).isEqualTo(200);
    assertThat(page.text()).isEqualTo(PAGE);
    assertThat(page.headers()).containsEntry("cache-control", "no-cache");
    assertThat(image.status()).isEqualTo(404);
    assertThat(image.headers())
        .containsEntry("content-type", "application/problem+json")
        .containsEntry("cache-control", "no-store")
        .containsKey("content-security-policy");
    assertThat(get(path).status()).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/assets",
        "/assets/",
        "/assets/other.js",
        "/assets/index-D5dB.js.gz",
        "/assets/../index.html",
        "/api",
        "/api/v2/clients",
        "/%61pi/v2",
        "/api%2Fv1",
        "/metrics/more",
        "/health",
        "/../files.txt",
        "/%2e%2e/%2E%2e/etc/passwd",
        "/./",
        "/manual/missing.html",
        "/manual/images",
        "/manual/images/",
        "/manual/index.html.gz",
        "/manual/../index.html",
        "/manual/%2e%2e/index.html",
        "/manual/..%5Cindex.html",
      })
  void paths_outside_the_dashboard_are_not_found(String path) throws IOException {
    Answer response = get(path, BROWSER);

    assertThat(response.status()).isEqualTo(404);
    assertThat(response.headers()).containsEntry("content-type", "application/problem+json");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/manual/", "/manual/index.html", "/manual/mqtt-3.1.html"})
  void the_manual_is_served_with_and_without_compression(String path) throws IOException {
    Answer plain = get(path, BROWSER);
    Answer compressed = get(path, BROWSER, "Accept-Encoding: gzip");

    assertThat(plain.text()).isEqualTo(MANUAL_PAGE);
    assertThat(plain.headers())
        .containsEntry("content-type", "text/html; charset=utf-8")
        .containsEntry("cache-control", "no-cache")
        .containsEntry("vary", "Accept-Encoding")
        .doesNotContainKey("content-encoding");
    assertThat(plain.policy()).isEqualTo(get("/").policy());
    assertThat(compressed.body()).isEqualTo(zipped(MANUAL_PAGE));
    assertThat(compressed.headers()).containsEntry("content-encoding", "gzip");
    assertThat(get(path, "If-None-Match: " + plain.headers().get("etag")).status()).isEqualTo(304);
  }

  @Test
  void images_of_the_manual_are_not_compressed() throws IOException {
    Answer image = get("/manual/images/topics.png", "Accept-Encoding: gzip");

    assertThat(image.body()).containsExactly(4, 5, 6);
    assertThat(image.headers())
        .containsEntry("content-type", "image/png")
        .doesNotContainKey("content-encoding");
  }

  @Test
  void the_manual_without_a_slash_redirects_to_a_relative_address() throws IOException {
    Answer response = get("/manual", BROWSER);

    assertThat(response.status()).isEqualTo(302);
    assertThat(response.headers()).containsEntry("location", "manual/");
  }

  @Test
  void head_returns_only_the_headers_and_other_methods_are_refused() throws IOException {
    Answer head = send("HEAD", "/assets/index-D5dB.js", "localhost");
    Answer post = send("POST", "/", "localhost", "Content-Length: 0");

    assertThat(head.status()).isEqualTo(200);
    assertThat(head.body()).isEmpty();
    assertThat(head.headers())
        .containsEntry("content-length", Integer.toString(SCRIPT.getBytes(UTF_8).length))
        .containsEntry("cache-control", "public, max-age=31536000, immutable")
        .containsKey("etag");
    assertThat(post.status()).isEqualTo(405);
    assertThat(post.headers()).containsEntry("allow", "GET").containsKey("x-frame-options");
  }

  @Test
  void responses_have_restrictive_security_headers() throws IOException {
    Answer response = get("/");

    assertThat(response.policy())
        .isEqualTo(
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                + " font-src 'self'; connect-src 'self' ws://relais.test:* wss://relais.test:*;"
                + " manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors"
                + " 'none'; require-trusted-types-for 'script'");
    assertThat(response.headers())
        .containsEntry("x-content-type-options", "nosniff")
        .containsEntry("referrer-policy", "no-referrer")
        .containsEntry("x-frame-options", "DENY")
        .containsEntry("cross-origin-opener-policy", "same-origin")
        .doesNotContainKey("strict-transport-security");
    assertThat(response.headers().get("permissions-policy")).contains("camera=()", "usb=()");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"localhost", "127.0.0.1:18083", "broker-1.plant.example:80", "[::1]:18083", "a"})
  void the_policy_allows_websockets_to_the_host_in_the_host_header(String host) throws IOException {
    String name = host.replaceAll(":\\d+$", "");

    Answer response = send("GET", "/", host);

    assertThat(response.policy())
        .contains("connect-src 'self' ws://%1$s:* wss://%1$s:*;".formatted(name));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*",
        "evil.example; script-src *",
        "evil.example script-src",
        "a,b",
        "-a.example",
        "a..example",
        "user@a.example",
        "a.example:80:80",
        "a.example:*",
        "[::1",
        "[::1]; script-src *",
        "%2a",
        "'none'",
        "é",
      })
  void an_invalid_host_header_is_not_copied_into_the_policy(String host) throws IOException {
    Answer response = send("GET", "/", host);

    assertThat(response.status()).isEqualTo(200);
    assertThat(response.policy()).contains("connect-src 'self'; manifest-src");
  }

  @Test
  void a_program_without_a_dashboard_says_so() throws IOException {
    InetSocketAddress to = serve(Files.createDirectories(folder.resolve("nothing")));

    Answer root = send(to, "GET", "/", "localhost", BROWSER);
    Answer other = send(to, "GET", "/clients", "localhost", BROWSER);

    assertThat(root.status()).isEqualTo(200);
    assertThat(root.text()).contains("built without its dashboard", "/api/v1/openapi.json");
    assertThat(root.headers()).containsEntry("content-type", "text/plain; charset=utf-8");
    assertThat(other.status()).isEqualTo(404);
  }

  @Test
  void an_incomplete_dashboard_is_rejected_and_the_error_names_the_missing_file()
      throws IOException {
    file("files.txt", "index.html\nassets/gone.js\n".getBytes(UTF_8));

    assertThatThrownBy(() -> serve(folder))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("assets/gone.js");
  }
}
