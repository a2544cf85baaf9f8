package io.relais.node.settings;

import io.relais.broker.access.AddressRange;
import io.relais.broker.access.Loopback;
import io.relais.formats.Urls;
import io.relais.node.config.ProxyConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Chooses the proxy for an HTTP request.
///
/// Owner: immutable.
public final class OutgoingProxy extends ProxySelector {
  private static final Logger LOG = LoggerFactory.getLogger(OutgoingProxy.class);

  private final Map<String, Proxy> byScheme = new HashMap<>();
  private final List<String> names = new ArrayList<>();
  private final List<AddressRange> networks = new ArrayList<>();

  /// @throws IOException with a message that names the invalid environment variable or no-proxy
  ///   entry
  public OutgoingProxy(ProxyConfiguration keys, Map<String, String> environment)
      throws IOException {
    boolean usesEnvironment = keys.url().equals(ProxyConfiguration.ENVIRONMENT);
    for (String scheme : List.of("http", "https")) {
      String url = usesEnvironment ? variable(environment, scheme + "_proxy") : keys.url();
      try {
        byScheme.put(
            scheme,
            url.isBlank()
                ? Proxy.NO_PROXY
                : new Proxy(Proxy.Type.HTTP, ProxyConfiguration.address(url)));
      } catch (IllegalArgumentException e) {
        throw new IOException(scheme.toUpperCase(Locale.ROOT) + "_PROXY " + e.getMessage(), e);
      }
    }
    String exceptions =
        String.join(",", keys.noProxy())
            + ","
            + (usesEnvironment ? variable(environment, "no_proxy") : "");
    for (String entry : exceptions.toLowerCase(Locale.ROOT).split("[,\\s]+", -1)) {
      addNoProxyEntry(entry);
    }
  }

  private static String variable(Map<String, String> environment, String name) {
    String upper = environment.getOrDefault(name.toUpperCase(Locale.ROOT), "");
    return upper.isBlank() ? environment.getOrDefault(name, "") : upper;
  }

  private void addNoProxyEntry(String entry) throws IOException {
    if (Loopback.literal(entry.split("/", 2)[0]) != null) {
      try {
        networks.add(AddressRange.parse(entry));
      } catch (IllegalArgumentException e) {
        throw new IOException(
            "proxy.no-proxy or NO_PROXY has '%s'; write a network like 10.0.0.0/8".formatted(entry),
            e);
      }
    } else if (!entry.isEmpty()) {
      names.add(entry.replaceFirst("^\\*?\\.", ""));
    }
  }

  @Override
  public List<Proxy> select(URI url) {
    return List.of(
        isDirect(url) ? Proxy.NO_PROXY : byScheme.getOrDefault(url.getScheme(), Proxy.NO_PROXY));
  }

  private boolean isDirect(URI url) {
    String host = String.valueOf(Urls.host(url)).toLowerCase(Locale.ROOT);
    InetAddress address = Loopback.literal(host);
    int port = Urls.port(url) > 0 ? Urls.port(url) : url.getScheme().equals("https") ? 443 : 80;
    return Loopback.isHost(host)
        || (address != null && networks.stream().anyMatch(network -> network.contains(address)))
        || names.stream()
            .anyMatch(
                name ->
                    name.equals("*")
                        || ("." + host).endsWith("." + name)
                        || ("." + host + ":" + port).endsWith("." + name));
  }

  @Override
  public void connectFailed(URI url, SocketAddress proxy, IOException failure) {
    LOG.debug("Cannot reach the proxy {}: {}", proxy, failure.toString());
  }
}
