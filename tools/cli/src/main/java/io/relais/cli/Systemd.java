package io.relais.cli;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import io.relais.manager.group.PrivateFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Notifies systemd if it has started this process as a `Type=notify` service. Uses Netty, because
/// the JDK does not support Unix domain datagram sockets.
final class Systemd {
  private Systemd() {}

  /// Does nothing if systemd did not start this process.
  static void notifyReady() {
    String address = System.getenv("NOTIFY_SOCKET");
    if (address == null || address.isEmpty()) {
      return;
    }
    try {
      send(address, "READY=1".getBytes(StandardCharsets.US_ASCII));
    } catch (IOException | UnsatisfiedLinkError e) {
      LoggerFactory.getLogger(Systemd.class)
          .warn("cannot tell systemd at {} that the node is ready: {}", address, e.toString());
    }
  }

  /// Returns the exit code for a failure that another start cannot fix. Under systemd, that is the
  /// code of `RestartPreventExitStatus` in the unit.
  static int exitCodeWithoutRestart(int usual) {
    return System.getenv("NOTIFY_SOCKET") == null ? usual : Failures.WRONG_CONFIGURATION;
  }

  /// Writes the file that the unit's `ExecReload` command waits for. The file is empty if the
  /// reload succeeded, and otherwise contains the problem.
  static synchronized void notifyReloaded(@Nullable String problem) {
    String folder = System.getenv("RUNTIME_DIRECTORY");
    if (folder == null) {
      return;
    }
    try {
      PrivateFile.replace(
          Path.of(folder.split(":", 2)[0], "reloaded"), problem == null ? "" : problem + "\n");
    } catch (IOException e) {
      LoggerFactory.getLogger(Systemd.class)
          .warn("cannot tell systemd how the reload went: {}", e.toString());
    }
  }

  private static void send(String address, byte[] message) throws IOException {
    Epoll.ensureAvailability();
    Socket socket = Socket.newSocketDomainDgram();
    try {
      // A leading @ stands for a NUL byte, which puts the socket in Linux's abstract namespace.
      socket.connect(new DomainSocketAddress(address.replaceFirst("^@", "\0")));
      ByteBuffer buffer = ByteBuffer.allocateDirect(message.length).put(message);
      if (socket.write(buffer, 0, message.length) == 0) {
        throw new IOException("its queue is full");
      }
    } finally {
      socket.close();
    }
  }
}
