package io.relais.testkit;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/// Debian's mosquitto on a free loopback port, without a configuration file. It is used to
/// cross-check our tests against another broker.
///
/// Owner: any thread.
public final class MosquittoProcess implements BrokerUnderTest {
  private final ServerProcess process;
  private final InetSocketAddress tcp;

  private MosquittoProcess(ServerProcess process, InetSocketAddress tcp) {
    this.process = process;
    this.tcp = tcp;
  }

  public static MosquittoProcess start() {
    InetSocketAddress tcp =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), ServerProcess.freePort());
    ServerProcess process =
        ServerProcess.start(
            "mosquitto",
            List.of("mosquitto", "-p", String.valueOf(tcp.getPort())),
            Path.of(System.getProperty("java.io.tmpdir")),
            MosquittoProcess::isReadyLine);
    process.awaitReady();
    return new MosquittoProcess(process, tcp);
  }

  /// Whether this line of mosquitto's output says that it is listening. Only the end of the line is
  /// matched, because an earlier line may also contain "running".
  public static boolean isReadyLine(String line) {
    return line.endsWith(" running");
  }

  @Override
  public InetSocketAddress tcp() {
    return tcp;
  }

  @Override
  public String output() {
    return process.output();
  }

  @Override
  public void close() {
    process.close();
  }

  @Override
  public String toString() {
    return "mosquitto on " + tcp;
  }
}
