package io.relais.plugins.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/// Opens connections to Redis.
public final class Redis {
  private static final Pattern UNKNOWN_COMMAND = Pattern.compile("unknown command \\S*?\\w+['`]?");

  private Redis() {}

  /// Parses a Redis URL; see [ServerUrl#parse]. The URL's path is the database number.
  public static ServerUrl url(String text) {
    ServerUrl url = ServerUrl.parse(text, "redis", 6379, 6379);
    if (!url.path().matches("\\d{0,4}")) {
      throw new IllegalArgumentException("has a path that is not a database number, like /0");
    }
    return url;
  }

  /// Connects to Redis. If the URL has several addresses, uses the first server that is a primary.
  static Jedis connect(Remote remote) throws IOException {
    return connect(remote, Jedis::new);
  }

  static Jedis connect(Remote remote, BiFunction<HostAndPort, JedisClientConfig, Jedis> open)
      throws IOException {
    DefaultJedisClientConfig config = config(remote);
    List<ServerUrl.Address> addresses = remote.url().addresses();
    Exception last = new IOException("all servers are replicas");
    for (ServerUrl.Address address : addresses) {
      Jedis redis = null;
      try {
        redis = open.apply(new HostAndPort(address.host(), address.port()), config);
        if (addresses.size() == 1 || isPrimary(redis)) {
          return redis;
        }
      } catch (JedisException e) {
        last = withoutArguments(e);
      }
      close(redis);
    }
    throw remote.failure(last);
  }

  /// Whether the server is a primary. Tries `HELLO` first, because every user may send it, whereas
  /// the usual ACL forbids `ROLE`. Redis 5 only has `ROLE`.
  private static boolean isPrimary(Jedis redis) {
    try {
      return fields(redis.sendCommand(Protocol.Command.HELLO, "2")).get("role")
              instanceof byte[] role
          && new String(role, UTF_8).equals("master");
    } catch (JedisDataException e) {
      return redis.role().getFirst().equals("master");
    }
  }

  /// Converts a response of alternating names and values into a map.
  static Map<String, Object> fields(Object response) {
    Map<String, Object> fields = new HashMap<>();
    List<?> all = response instanceof List<?> list ? list : List.of();
    for (int i = 0; i + 1 < all.size(); i += 2) {
      if (all.get(i) instanceof byte[] name) {
        fields.put(new String(name, UTF_8), all.get(i + 1));
      }
    }
    return fields;
  }

  /// Removes the command's arguments from an "unknown command" error, in which Redis echoes them.
  /// If `AUTH` or `HELLO` was renamed, the arguments contain the password.
  private static Exception withoutArguments(JedisException e) {
    for (Throwable at = e; at != null; at = at.getCause()) {
      Matcher unknown = UNKNOWN_COMMAND.matcher(String.valueOf(at.getMessage()));
      if (unknown.find()) {
        return new IOException(unknown.group());
      }
    }
    return e;
  }

  /// Returns the address of the only primary. Queries all servers, because nodes that chose
  /// different primaries would each have a separate log.
  static HostAndPort onlyPrimary(Remote remote) throws IOException {
    List<HostAndPort> all =
        remote.url().addresses().stream()
            .map(server -> new HostAndPort(server.host(), server.port()))
            .toList();
    if (all.size() == 1) {
      return all.getFirst();
    }
    List<HostAndPort> primaries = new ArrayList<>();
    Exception last = new IOException("all servers are replicas");
    for (HostAndPort address : all) {
      try (var redis = new Jedis(address, config(remote))) {
        if (isPrimary(redis)) {
          primaries.add(address);
        }
      } catch (JedisException e) {
        last = withoutArguments(e);
      }
    }
    if (primaries.size() > 1) {
      throw new IOException(
          "Several servers are primaries: %s. Keep the one that the cluster used last, and make the others its replicas"
              .formatted(primaries));
    }
    if (primaries.isEmpty()) {
      throw remote.failure(last);
    }
    return primaries.getFirst();
  }

  static Jedis connect(Remote remote, HostAndPort address) throws IOException {
    try {
      return new Jedis(address, config(remote));
    } catch (JedisException e) {
      throw remote.failure(withoutArguments(e));
    }
  }

  static void close(@Nullable Jedis redis) {
    try {
      if (redis != null) {
        redis.close();
      }
    } catch (JedisException e) {
      LoggerFactory.getLogger(Redis.class).debug("Closed a broken connection: {}", e.toString());
    }
  }

  @SuppressWarnings("deprecation") // the newer SslOptions cannot take an SSLContext
  private static DefaultJedisClientConfig config(Remote remote) throws IOException {
    String password = remote.password().read();
    String database = remote.url().path();
    var config =
        DefaultJedisClientConfig.builder()
            .serverDefaultProtocol() // RESP2, in which the responses to raw commands are read
            .timeoutMillis(remote.timeoutMillis())
            .blockingSocketTimeoutMillis(remote.timeoutMillis())
            .database(database.isEmpty() ? 0 : Integer.parseInt(database))
            .user(remote.username())
            .password(password.isEmpty() ? null : password);
    if (remote.url().isTls()) {
      var parameters = new SSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      config
          .ssl(true)
          .sslSocketFactory(remote.tls().context().getSocketFactory())
          .sslParameters(parameters);
    }
    return config.build();
  }
}
