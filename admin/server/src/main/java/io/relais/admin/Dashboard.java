package io.relais.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import io.relais.formats.Sha256;
import io.relais.rest.ApiRouter;
import io.relais.rest.http.Exchange;
import io.relais.rest.http.WebServer;
import io.relais.runtime.problem.ApiException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// Serves the dashboard. The build puts the dashboard's files on the class path, with a compressed
/// version of each. All pages of the dashboard share one HTML file.
///
/// The content security policy allows only what the dashboard needs: files from this origin, the
/// API, and WebSocket connections to any port of this host, because MQTT listeners use other ports.
///
/// Owner: each request runs on its own virtual thread. Limits: a file is loaded and cached on its
/// first request, because loading all files would delay startup by a fifth of a second. The files
/// total one and a half megabytes. Files of the manual are read for each request and never cached.
final class Dashboard implements WebServer.Handler {
  /// The class path folder of the dashboard. Its `files.txt` lists all other files, except the
  /// manual.
  private static final String FOLDER = "io/relais/dashboard/web/";

  private static final String LIST = "files.txt";
  private static final String PAGE = "index.html";
  private static final String ZIPPED = ".gz";
  private static final int DEPTH_MAX = 50;
  private static final int TAG_BYTES = 16;

  private static final String MANUAL = "/manual";

  /// Matches the path of a file of the manual. No segment may start with a dot, which prevents path
  /// traversal.
  private static final Pattern MANUAL_FILE =
      Pattern.compile(
          MANUAL + "(/[\\w-]{1,100}){0,3}/[\\w-][\\w.-]{0,200}\\.(html|css|js|json|svg|png)");

  /// Paths that do not belong to the dashboard.
  private static final List<String> NON_DASHBOARD_PATHS =
      List.of("/api", "/metrics", "/health", "/assets");

  private static final Map<String, String> TYPES =
      Map.ofEntries(
          Map.entry("html", "text/html; charset=utf-8"),
          Map.entry("js", "text/javascript; charset=utf-8"),
          Map.entry("css", "text/css; charset=utf-8"),
          Map.entry("json", "application/json"),
          Map.entry("webmanifest", "application/manifest+json"),
          Map.entry("txt", "text/plain; charset=utf-8"),
          Map.entry("svg", "image/svg+xml"),
          Map.entry("png", "image/png"),
          Map.entry("ico", "image/x-icon"),
          Map.entry("woff2", "font/woff2"),
          Map.entry("woff", "font/woff"));

  /// Matches a host name, an IPv4 address, or an IPv6 address in brackets, with an optional port.
  /// The host is copied into a response header, so nothing else is allowed.
  private static final Pattern HOST =
      Pattern.compile(
          "([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(\\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?){0,126}"
              + "|\\[[0-9A-Fa-f:.]{2,45}])(:[0-9]{1,5})?");

  private static final int HOST_CHARS_MAX = 260;
  private static final Map<String, String> HEADERS =
      Map.of(
          "Referrer-Policy", "no-referrer",
          "Cross-Origin-Opener-Policy", "same-origin",
          "Permissions-Policy",
              "accelerometer=(), autoplay=(), camera=(), display-capture=(), geolocation=(),"
                  + " gyroscope=(), magnetometer=(), microphone=(), midi=(), payment=(),"
                  + " publickey-credentials-get=(), usb=(), xr-spatial-tracking=()");

  /// Matches the quality value `q=0`, which means "not accepted".
  private static final Pattern ZERO_QUALITY = Pattern.compile("\\s*q\\s*=\\s*0(\\.0*)?\\s*");

  private static final byte[] NO_DASHBOARD_TEXT =
      """
      Relais

      This program was built without its dashboard (-Dweb.skip).

      /api/v1/openapi.json  what the API can do
      /api/v1/session       POST {"username", "password"} gives a token
      /metrics              for Prometheus
      /health/live          /health/ready
      """
          .getBytes(UTF_8);

  /// The contents of a file.
  ///
  /// @param tag the value of `ETag`
  private record FileContent(byte[] bytes, String tag) {
    static FileContent of(byte[] bytes) {
      String tag = HexFormat.of().formatHex(Sha256.of(bytes), 0, TAG_BYTES);
      return new FileContent(bytes, '"' + tag + '"');
    }
  }

  /// @param zipped the name of the compressed file, or null if compression would not make the file
  ///   smaller
  private record WebFile(String name, String type, String cache, @Nullable String zipped) {}

  private final ClassLoader classes;
  private final TrustedProxies proxies;
  private final @Nullable Duration hsts;
  private final Map<String, WebFile> files = new HashMap<>();
  private final Map<String, FileContent> contentCache = new ConcurrentHashMap<>();

  /// @param classes the class loader that provides the files. There are no files if the program was
  ///   built without the dashboard
  Dashboard(ClassLoader classes, TrustedProxies proxies, @Nullable Duration hsts)
      throws IOException {
    this.hsts = hsts;
    this.proxies = proxies;
    this.classes = classes;
    Set<String> names = new LinkedHashSet<>();
    byte[] list = read(classes, LIST);
    if (list != null) {
      new String(list, UTF_8).lines().forEach(names::add);
    }
    JarFile jar = jarOf(classes.getResource(FOLDER + LIST));
    for (String name : names) {
      // Look the file up in the dashboard's jar first, which is faster: the class loader would
      // search all jars for each of the hundreds of files.
      boolean isInJar = jar != null && jar.getEntry(FOLDER + name) != null;
      if (!isInJar && classes.getResource(FOLDER + name) == null) {
        throw new IOException(
            "The dashboard was not built completely: %s refers to %s, which is missing"
                .formatted(LIST, name));
      }
      if (!name.endsWith(ZIPPED)) {
        String zipped = name + ZIPPED;
        files.put(
            "/" + name,
            new WebFile(
                name,
                typeOf(name),
                // The names of files in `assets/` contain a hash of their contents, so browsers may
                // cache these files for a year.
                name.startsWith("assets/") ? "public, max-age=31536000, immutable" : "no-cache",
                names.contains(zipped) ? zipped : null));
      }
    }
    if (!files.isEmpty() && !files.containsKey("/" + PAGE)) {
      throw new IOException("The dashboard was not built completely: it lacks " + PAGE);
    }
  }

  private static String typeOf(String name) {
    return TYPES.getOrDefault(
        name.substring(name.lastIndexOf('.') + 1), "application/octet-stream");
  }

  private FileContent cachedContent(String name) throws IOException {
    FileContent cached = contentCache.get(name);
    if (cached != null) {
      return cached;
    }
    byte[] bytes = read(classes, name);
    if (bytes == null) {
      throw new IllegalStateException(name + " was in the class path at the start");
    }
    FileContent content = FileContent.of(bytes);
    contentCache.put(name, content);
    return content;
  }

  /// Returns the jar that contains the resource, or null. The jar is shared with the class loader,
  /// so do not close it.
  private static @Nullable JarFile jarOf(@Nullable URL resource) throws IOException {
    return resource != null
            && resource.openConnection() instanceof JarURLConnection inJar
            && inJar.getUseCaches()
        ? inJar.getJarFile()
        : null;
  }

  private static byte @Nullable [] read(ClassLoader classes, String name) throws IOException {
    try (InputStream in = classes.getResourceAsStream(FOLDER + name)) {
      return in == null ? null : in.readAllBytes();
    }
  }

  @Override
  public void handle(Exchange exchange) throws IOException {
    protect(exchange);
    try {
      answer(exchange);
    } catch (ApiException e) {
      ApiRouter.fail(exchange, e);
    }
  }

  private void protect(Exchange exchange) {
    ApiRouter.setSecurityHeaders(exchange);
    Headers headers = exchange.getResponseHeaders();
    HEADERS.forEach(headers::set);
    String host = host(exchange);
    String ancestors = proxies.ancestorsFor(exchange);
    if (ancestors == null) {
      headers.set("X-Frame-Options", "DENY");
    }
    headers.set(
        "Content-Security-Policy", policy(host, Objects.requireNonNullElse(ancestors, "'none'")));
    // Browsers apply HSTS to all ports of a host. On localhost, that would affect other programs.
    if (hsts != null
        && exchange.isSecure()
        && host != null
        && !host.equalsIgnoreCase("localhost")) {
      headers.set("Strict-Transport-Security", "max-age=" + hsts.toSeconds());
    }
  }

  private static String policy(@Nullable String host, String ancestors) {
    String sockets = host == null ? "" : " ws://%1$s:* wss://%1$s:*".formatted(host);
    return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
        + " font-src 'self'; connect-src 'self'"
        + sockets
        + "; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors "
        + ancestors
        + "; require-trusted-types-for 'script'";
  }

  /// Returns the host name of the request without the port, or null if the `Host` header is missing
  /// or invalid.
  private static @Nullable String host(Exchange exchange) {
    String host = exchange.getRequestHeaders().getFirst("Host");
    if (host == null || host.length() > HOST_CHARS_MAX) {
      return null;
    }
    Matcher parts = HOST.matcher(host);
    return parts.matches() ? parts.group(1) : null;
  }

  private void answer(Exchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    if (!method.equals("GET") && !method.equals("HEAD")) {
      throw ApiException.methodNotAllowed("GET");
    }
    String path = exchange.getRequestURI().getPath();
    if (path.equals("/") && files.isEmpty()) {
      ApiRouter.send(exchange, 200, NO_DASHBOARD_TEXT, "text/plain; charset=utf-8");
      return;
    }
    if (path.equals(MANUAL)) {
      // The redirect is relative, because a proxy may have removed a path prefix.
      exchange.getResponseHeaders().set("Location", "manual/");
      exchange.sendResponseHeaders(302, -1);
      return;
    }
    if (path.startsWith(MANUAL + "/")) {
      sendManual(exchange, path.endsWith("/") ? path + PAGE : path);
      return;
    }
    WebFile file = files.get(path.equals("/") ? "/" + PAGE : path);
    if (file == null && isPage(exchange, path)) {
      file = files.get("/" + PAGE);
    }
    if (file == null) {
      throw notFound(exchange);
    }
    send(exchange, file);
  }

  private static ApiException notFound(Exchange exchange) {
    return ApiException.notFound("There is no " + exchange.getRequestURI().getRawPath());
  }

  /// Sends a file of the manual. The build stores these files only in compressed form, except for
  /// PNG images.
  private void sendManual(Exchange exchange, String path) throws IOException {
    String name = path.substring(1);
    String zipped = name.endsWith(".png") ? null : name + ZIPPED;
    byte[] bytes =
        MANUAL_FILE.matcher(path).matches() ? read(classes, zipped == null ? name : zipped) : null;
    if (bytes == null) {
      throw notFound(exchange);
    }
    boolean sendsZipped = zipped != null && acceptsGzip(exchange);
    if (zipped != null && !sendsZipped) {
      try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
        bytes = in.readAllBytes();
      }
    }
    respond(
        exchange,
        new WebFile(name, typeOf(name), "no-cache", zipped),
        FileContent.of(bytes),
        sendsZipped);
  }

  /// Whether this is a browser's request for a page of the dashboard. Requests from other programs,
  /// and requests for scripts, styles and images, get a 404 for unknown paths.
  private static boolean isPage(Exchange exchange, String path) {
    return exchange.getRequestHeaders().getOrDefault("Accept", List.of()).stream()
            .anyMatch(accepted -> accepted.toLowerCase(Locale.ROOT).contains("text/html"))
        && NON_DASHBOARD_PATHS.stream()
            .noneMatch(prefix -> path.equals(prefix) || path.startsWith(prefix + "/"))
        && !hasDotSegment(exchange.getRequestURI().getRawPath());
  }

  /// Whether a path has a `.` or `..` segment, which browsers never send. Takes the path before
  /// percent-decoding, because a segment such as a client ID may contain an encoded `/../` that is
  /// harmless.
  private static boolean hasDotSegment(String rawPath) {
    for (String part : rawPath.split("/", -1)) {
      String plain = part.replace("%2e", ".").replace("%2E", ".");
      if (plain.equals(".") || plain.equals("..")) {
        return true;
      }
    }
    return false;
  }

  private void send(Exchange exchange, WebFile file) throws IOException {
    // The HTML page links its files with relative paths, so that it works under any proxy prefix.
    // If the page is served for a nested URL, each link needs one `../` per level of depth.
    int depth =
        file.name().equals(PAGE)
            ? exchange.getRequestURI().getRawPath().split("/", DEPTH_MAX).length - 2
            : 0;
    String zipped = depth <= 0 && acceptsGzip(exchange) ? file.zipped() : null;
    FileContent content = cachedContent(zipped == null ? file.name() : zipped);
    if (depth > 0) {
      content =
          new FileContent(
              new String(content.bytes(), UTF_8)
                  .replace("\"./", "\"" + "../".repeat(depth))
                  .getBytes(UTF_8),
              content.tag());
    }
    respond(exchange, file, content, zipped != null);
  }

  private static void respond(
      Exchange exchange, WebFile file, FileContent content, boolean isZipped) throws IOException {
    Headers requestHeaders = exchange.getRequestHeaders();
    Headers headers = exchange.getResponseHeaders();
    headers.set("ETag", content.tag());
    headers.set("Cache-Control", file.cache());
    if (file.zipped() != null) {
      headers.set("Vary", "Accept-Encoding");
    }
    if (matchesEtag(requestHeaders.getOrDefault("If-None-Match", List.of()), content.tag())) {
      exchange.sendResponseHeaders(304, -1);
      return;
    }
    headers.set("Content-Type", file.type());
    if (isZipped) {
      headers.set("Content-Encoding", "gzip");
    }
    if (exchange.getRequestMethod().equals("HEAD")) {
      headers.set("Content-Length", Integer.toString(content.bytes().length));
      exchange.sendResponseHeaders(200, -1);
      return;
    }
    exchange.sendResponseHeaders(200, content.bytes().length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(content.bytes());
    }
  }

  private static boolean matchesEtag(List<String> lines, String tag) {
    for (String line : lines) {
      for (String candidate : line.split(",", -1)) {
        String plain = candidate.strip();
        if (plain.equals("*") || plain.equals(tag) || plain.equals("W/" + tag)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Whether `Accept-Encoding` allows `gzip`. The entry `*` applies only if `gzip` is not listed.
  private static boolean acceptsGzip(Exchange exchange) {
    boolean any = false;
    for (String line : exchange.getRequestHeaders().getOrDefault("Accept-Encoding", List.of())) {
      for (String encoding : line.toLowerCase(Locale.ROOT).split(",", -1)) {
        String[] parts = encoding.split(";", 2);
        String coding = parts[0].strip();
        boolean accepted = parts.length < 2 || !ZERO_QUALITY.matcher(parts[1]).matches();
        if (coding.equals("gzip")) {
          return accepted;
        }
        any |= coding.equals("*") && accepted;
      }
    }
    return any;
  }
}
