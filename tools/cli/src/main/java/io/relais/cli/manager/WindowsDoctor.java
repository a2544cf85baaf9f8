package io.relais.cli.manager;

import com.sun.management.OperatingSystemMXBean;
import io.relais.cli.text.Windows;
import io.relais.manager.host.Doctor.Finding;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The checks of `relais doctor` on Windows, which cannot run the shell script that checks other
/// systems.
final class WindowsDoctor {
  private static final long DISK_MIB_MIN = 1_024;
  private static final long MEMORY_MIB_MIN = 512;

  private WindowsDoctor() {}

  static List<Finding> check(List<Integer> ports, Path data) {
    List<Finding> findings = new ArrayList<>();
    ports.forEach(port -> findings.add(port(port)));
    Path folder = data.toAbsolutePath().normalize();
    while (folder.getParent() != null && !Files.isDirectory(folder)) {
      folder = folder.getParent();
    }
    long disk = folder.toFile().getUsableSpace() >> 20;
    findings.add(
        finding(
            disk >= DISK_MIB_MIN,
            "problem",
            disk + " MiB are free on the disk of " + folder,
            "free at least 1024 MiB; Relais keeps the last 512 MiB free"));
    if (!Files.isWritable(folder)) {
      findings.add(
          new Finding(
              "problem", "you cannot write to " + folder, "choose another folder for the data"));
    }
    if (folder.toString().contains("OneDrive")) {
      findings.add(
          new Finding(
              "warning",
              "OneDrive may sync and lock the files in " + folder,
              "choose another folder for the data"));
    }
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getFreeMemorySize() >> 20;
    findings.add(
        finding(
            memory >= MEMORY_MIB_MIN,
            "warning",
            memory + " MiB of memory are available",
            "stop other programs, or give the JVM a smaller heap, like -Xmx256m"));
    String processor = System.getProperty("os.arch");
    if (processor.equals("aarch64")) {
      findings.add(
          new Finding(
              "problem",
              "this Java is for ARM, where the store and the history do not work",
              "install Java for x64"));
    }
    findings.add(new Finding("warning", "could not check the firewall", Windows.FIREWALL));
    return findings;
  }

  /// Tries both addresses, because Windows lets one program listen on all addresses while another
  /// listens on loopback.
  private static Finding port(int port) {
    for (InetAddress address :
        List.of(InetAddress.getLoopbackAddress(), InetAddress.ofLiteral("0.0.0.0"))) {
      try (var socket = new Socket()) { // it never listens, so the firewall does not ask the user
        socket.bind(new InetSocketAddress(address, port));
      } catch (IOException e) {
        return new Finding(
            "problem",
            "port %d is taken by a running Relais or another program, or reserved by Windows"
                .formatted(port),
            "find the program with 'netstat -ano | findstr :%d' and stop it, or choose another port"
                .formatted(port));
      }
    }
    return new Finding("ok", "port " + port + " is free", "");
  }

  private static Finding finding(boolean isFine, String level, String text, String fix) {
    return isFine ? new Finding("ok", text, "") : new Finding(level, text, fix);
  }
}
