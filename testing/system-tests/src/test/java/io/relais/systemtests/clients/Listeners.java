package io.relais.systemtests.clients;

import static java.util.Objects.requireNonNull;

import io.relais.testkit.ServerProcess;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// A loopback port for each transport, and the certificates for the TLS transports.
record Listeners(Map<Transport, Integer> ports, Certificates certificates) {
  static Listeners onFreePorts(Certificates certificates) {
    Map<Transport, Integer> ports = new EnumMap<>(Transport.class);
    for (Transport transport : Transport.values()) {
      ports.put(transport, ServerProcess.freePort());
    }
    return new Listeners(ports, certificates);
  }

  int port(Transport transport) {
    return requireNonNull(ports.get(transport));
  }

  List<String> relaisSettings() {
    List<String> settings = new ArrayList<>();
    int index = 0;
    for (Transport transport : Transport.values()) {
      String listener = "listeners." + index++ + ".";
      settings.add(listener + "bind=" + ConnectOptions.HOST + ":" + port(transport));
      settings.add(listener + "transport=" + transport.label());
      if (transport.secure()) {
        settings.add(listener + "tls.certificate=" + certificates.certificate());
        settings.add(listener + "tls.key=" + certificates.key());
      }
    }
    return settings;
  }

  List<String> mosquittoSettings() {
    List<String> lines = new ArrayList<>();
    for (Transport transport : Transport.values()) {
      lines.add("listener " + port(transport) + " " + ConnectOptions.HOST);
      if (transport.webSocket()) {
        lines.add("protocol websockets");
        // Otherwise mosquitto ignores the address and listens on all interfaces.
        lines.add("socket_domain ipv4");
      }
      if (transport.secure()) {
        lines.add("certfile " + certificates.certificate());
        lines.add("keyfile " + certificates.key());
      }
    }
    return lines;
  }
}
