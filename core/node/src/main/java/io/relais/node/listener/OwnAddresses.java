package io.relais.node.listener;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// The addresses at which devices on the network can reach this machine.
public final class OwnAddresses {
  /// Interfaces that lead only to containers and virtual machines. `br0` is usually a real network.
  private static final Pattern VIRTUAL =
      Pattern.compile(
          "br-\\p{XDigit}{12}|(docker|veth|virbr|podman|cni|flannel|cali|lx[cd]br|incusbr|hassio|vmnet|vboxnet).*");

  private OwnAddresses() {}

  /// Private addresses come first.
  public static List<InetAddress> list() throws SocketException {
    List<InetAddress> own = new ArrayList<>();
    for (NetworkInterface one : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (one.isUp() && !one.isPointToPoint()) {
        one.inetAddresses().filter(at -> isForDevices(one.getName(), at)).forEach(own::add);
      }
    }
    own.sort(Comparator.comparing(at -> !at.isSiteLocalAddress()));
    return own;
  }

  static boolean isForDevices(String interfaceName, InetAddress address) {
    return address instanceof Inet4Address
        && !address.isLoopbackAddress()
        && !address.isLinkLocalAddress()
        && !VIRTUAL.matcher(interfaceName).matches();
  }
}
