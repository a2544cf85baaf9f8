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
  /// Matches the network interfaces that lead only to containers and virtual machines. It does not
  /// match bridges like `br0`, because they usually lead to a real network.
  private static final Pattern VIRTUAL =
      Pattern.compile(
          "br-\\p{XDigit}{12}|(docker|veth|virbr|podman|cni|flannel|cali|lx[cd]br|incusbr|hassio|vmnet|vboxnet).*");

  private OwnAddresses() {}

  /// Returns the addresses, with private addresses first.
  public static List<InetAddress> list() throws SocketException {
    List<InetAddress> addresses = new ArrayList<>();
    List<NetworkInterface> interfaces = Collections.list(NetworkInterface.getNetworkInterfaces());
    // On Windows, only the description shows an adapter of WSL, Hyper-V, VirtualBox or VMware. Such
    // an adapter can also lead to the real network, so it is listed, but last.
    interfaces.sort(
        Comparator.comparing(
            adapter -> String.valueOf(adapter.getDisplayName()).contains("Virtual")));
    for (NetworkInterface networkInterface : interfaces) {
      if (networkInterface.isUp() && !networkInterface.isPointToPoint()) {
        networkInterface
            .inetAddresses()
            .filter(at -> isForDevices(networkInterface.getName(), at))
            .forEach(addresses::add);
      }
    }
    addresses.sort(Comparator.comparing(at -> !at.isSiteLocalAddress()));
    return addresses;
  }

  static boolean isForDevices(String interfaceName, InetAddress address) {
    return address instanceof Inet4Address
        && !address.isLoopbackAddress()
        && !address.isLinkLocalAddress()
        && !VIRTUAL.matcher(interfaceName).matches();
  }
}
