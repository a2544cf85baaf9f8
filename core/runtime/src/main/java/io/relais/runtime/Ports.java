package io.relais.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/// Finds out whether a TCP port of this machine is in use. Java throws the same exception for a
/// port in use, a non-local address and a missing permission, and the message depends on the
/// operating system and the locale. So this class tests the port instead.
///
/// Owner: any thread that may block.
public final class Ports {
  private static final int UNPRIVILEGED_MIN = 1024;
  private static final int CONNECT_TIMEOUT_MILLIS = 1000;

  private Ports() {}

  public static boolean isInUse(InetSocketAddress address) {
    return !address.isUnresolved()
        && !canBind(address)
        && isLocal(address.getAddress())
        && (!isPrivileged(address) || acceptsConnections(address));
  }

  /// Whether this machine has the address.
  public static boolean isLocal(InetAddress address) {
    return canBind(new InetSocketAddress(address, 0));
  }

  /// Whether binding the port may need a permission.
  public static boolean isPrivileged(InetSocketAddress address) {
    return address.getPort() > 0 && address.getPort() < UNPRIVILEGED_MIN;
  }

  /// Whether a socket can be bound to the address. The test socket never listens, so no client can
  /// connect to it.
  public static boolean canBind(InetSocketAddress address) {
    try (var socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(address);
      return true;
    } catch (IOException unavailable) {
      return false;
    }
  }

  private static boolean acceptsConnections(InetSocketAddress address) {
    InetAddress host =
        address.getAddress().isAnyLocalAddress()
            ? InetAddress.getLoopbackAddress()
            : address.getAddress();
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, address.getPort()), CONNECT_TIMEOUT_MILLIS);
      return true;
    } catch (IOException refused) {
      return false;
    }
  }
}
