package io.relais.manager.installation;

import io.relais.manager.host.Host;
import io.relais.manager.host.SshHost;
import io.relais.manager.terraform.TerraformProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The manager's access to other machines, to Terraform and to the clock.
///
/// Owner: any thread.
public interface ManagerEnvironment {
  /// Returns an SSH host, which connects only when it is first used.
  Host ssh(
      String destination,
      List<String> options,
      Path knownHosts,
      Supplier<@Nullable String> sudoPassword);

  /// Returns the host name or address of an ssh destination, according to the user's ssh
  /// configuration. See [SshHost#hostName].
  String hostName(String destination, List<String> options) throws IOException;

  /// Sends an MQTT CONNECT without a password, and returns whether the broker accepts it. See
  /// [Probes#connect].
  boolean connect(String address, int port, @Nullable String caPem) throws IOException;

  /// Fails unless a node responds at this HTTPS address.
  ///
  /// @param pem the certificate that the node must present, or null for any
  void connectToDashboard(URI url, @Nullable String pem) throws IOException;

  Map<String, String> environment();

  /// @throws IOException if Terraform is not installed
  TerraformProgram.Launcher terraform() throws IOException;

  /// Like [System#nanoTime].
  long nanos();

  Instant now();

  void pause(Duration time) throws InterruptedException;

  /// The real environment of this process.
  final class Real implements ManagerEnvironment {
    @Override
    public Host ssh(
        String destination,
        List<String> options,
        Path knownHosts,
        Supplier<@Nullable String> sudoPassword) {
      return new SshHost(destination, options, knownHosts, sudoPassword);
    }

    @Override
    public String hostName(String destination, List<String> options) throws IOException {
      return SshHost.hostName(destination, options);
    }

    @Override
    public boolean connect(String address, int port, @Nullable String caPem) throws IOException {
      return Probes.connect(address, port, caPem);
    }

    @Override
    public void connectToDashboard(URI url, @Nullable String pem) throws IOException {
      var _ = Probes.health(url, pem == null ? Probes.trustAny() : Probes.trust(pem));
    }

    @Override
    public Map<String, String> environment() {
      return System.getenv();
    }

    @Override
    public TerraformProgram.Launcher terraform() throws IOException {
      return TerraformProgram.onPath();
    }

    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public Instant now() {
      return Instant.now();
    }

    @Override
    public void pause(Duration time) throws InterruptedException {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }
  }
}
