package io.relais.node;

import io.relais.broker.listener.Listener;
import io.relais.broker.settings.HostPort;
import io.relais.broker.settings.Transport;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.feature.EntryTester;
import io.relais.node.listener.ServingListener;
import io.relais.node.settings.Settings;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/// Tests a configuration entry that has not been saved, without affecting anything that runs on the
/// node.
///
/// Owner: any thread that may block.
public record EntryTrial(Node node) {
  public static final String VALID = "The settings are valid";

  /// @param entry the settings record of the entry
  /// @return a description of what works
  /// @throws IOException with a description of what does not work
  public String run(Object entry) throws IOException, InterruptedException {
    for (EntryTester feature : node.features().all(EntryTester.class)) {
      String result = feature.test(entry);
      if (result != null) {
        return result;
      }
    }
    // Entries in the `queues` and `streams` settings depend on nothing outside the node, so there
    // is nothing to test.
    return entry instanceof ListenerConfiguration listener ? listener(listener) : VALID;
  }

  private String listener(ListenerConfiguration candidate) throws IOException {
    Configuration now = node.configuration();

    Listener.verify(Settings.listener(candidate, now, now.admin(), null, node.plugins().plugins()));
    String place =
        candidate.transport() == Transport.UNIX
            ? socketFile(candidate.bind())
            : port(candidate.hostPort());
    return candidate.tls() == null ? place : place + ". The certificate and its key can be used";
  }

  private static String socketFile(String bind) throws IOException {
    File directory = new File(bind).getAbsoluteFile().getParentFile();
    if (directory == null || !directory.isDirectory() || !directory.canWrite()) {
      throw new IOException(
          "The directory of " + bind + " is missing, or the node may not write to it");
    }
    return "The node may write to " + directory;
  }

  /// Tests whether the port can be bound. The test socket never listens, so nobody can connect to
  /// it.
  private String port(HostPort address) throws IOException {
    ServingListener currentListener =
        node.serving().stream()
            .filter(
                serving ->
                    serving.address() instanceof InetSocketAddress at
                        && at.getPort() == address.port())
            .findFirst()
            .orElse(null);
    try (var socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(
          new InetSocketAddress(address.host(), currentListener == null ? address.port() : 0));
    } catch (IOException e) {
      throw new IOException("The node cannot listen on " + address + ": " + e.getMessage(), e);
    }
    return currentListener == null
        ? address + " is free"
        : "It can replace "
            + currentListener.listener().name()
            + ", which currently uses this port";
  }
}
