package io.relais.manager;

import io.relais.manager.host.Host;
import io.relais.manager.installation.ManagerEnvironment;
import io.relais.manager.terraform.TerraformProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A fake environment for the manager, with hosts that are created on first use, a cloud, and a
/// clock that advances only in [#pause].
///
/// Owner: any thread.
public final class FakeSurroundings implements ManagerEnvironment, AutoCloseable {
  final Map<String, String> environment = new HashMap<>(Map.of("SCW_SECRET_KEY", "for the fake"));
  final FakeNodes nodes = new FakeNodes(this);
  public final FakeTerraform cloud = new FakeTerraform(this);
  private final Map<String, FakeHost> hosts = new ConcurrentHashMap<>();
  private final AtomicLong nanos = new AtomicLong();

  FakeHost host(String address) {
    return hosts.computeIfAbsent(address, _ -> new FakeHost(address, nodes));
  }

  List<FakeHost> hosts() {
    return List.copyOf(hosts.values());
  }

  @Override
  public Host ssh(
      String destination,
      List<String> options,
      Path knownHosts,
      Supplier<@Nullable String> sudoPassword) {
    return host(hostName(destination, options));
  }

  @Override
  public String hostName(String destination, List<String> options) {
    return destination.substring(destination.indexOf('@') + 1);
  }

  @Override
  public boolean connect(String address, int port, @Nullable String ca) throws IOException {
    for (FakeHost host : hosts()) {
      if (host.isRunning()
          && (host.address.equals(address) ? !host.hasFirewall : host.isAt(port))) {
        return host.file("settings.conf").contains("allow_anonymous true");
      }
    }
    throw new IOException("Connection refused");
  }

  @Override
  public void connectToDashboard(URI url, @Nullable String pem) throws IOException {
    FakeHost host = host(url.getHost());
    if (!host.isRunning() || host.hasFirewall || !host.hasHttps()) {
      throw new IOException("Connection refused");
    }
  }

  @Override
  public TerraformProgram.Launcher terraform() {
    return cloud;
  }

  @Override
  public Map<String, String> environment() {
    return environment;
  }

  @Override
  public long nanos() {
    return nanos.get();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  /// Advances the clock by one second more than requested, so that a timeout expires after few
  /// attempts.
  @Override
  public void pause(Duration time) {
    nanos.addAndGet(time.plusSeconds(1).toNanos());
  }

  @Override
  public void close() {
    hosts().forEach(FakeHost::dispose);
  }
}
