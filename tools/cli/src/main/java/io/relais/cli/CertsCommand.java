package io.relais.cli;

import io.relais.cli.text.FileArguments;
import io.relais.cli.text.Windows;
import io.relais.manager.secrets.CertificateAuthority;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `relais certs`: creates a development CA and issues certificates from it. The CA's private key
/// is discarded, so that nobody can issue more certificates. [NodeCertificates] handles the
/// certificates of a cluster.
@Command(
    name = "certs",
    mixinStandardHelpOptions = true,
    description =
        "Creates test certificates for a server and its clients, or certificates for a cluster.")
final class CertsCommand implements Runnable {
  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Directory for the files (default: ${DEFAULT-VALUE}).")
  Path dir = Path.of("certs");

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description =
          "Additional server name or address, besides localhost, 127.0.0.1 and ::1. Repeatable.")
  List<String> hosts = List.of();

  @Option(
      names = "--client",
      paramLabel = "NAME",
      description = "Also create a client certificate with this common name. Repeatable.")
  List<String> clients = List.of();

  @Option(
      names = "--cluster",
      paramLabel = "NODE",
      split = ",",
      description =
          "Create certificates for these cluster nodes instead, with a separate CA: n1,n2,n3.")
  List<String> nodes = List.of();

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "How long the certificates are valid (default: ${DEFAULT-VALUE}).")
  int days = 365;

  @Option(
      names = "--renew",
      description = "With --cluster: issue new certificates from the same CA.")
  boolean renew;

  @Option(
      names = "--new-authority",
      description =
          "With --cluster: issue new certificates from a new CA. The old CA stays trusted.")
  boolean newAuthority;

  @Option(
      names = "--drop-old-authority",
      description =
          "With --cluster: trust only the new CA. Use this once all nodes have their new certificates.")
  boolean dropOldAuthority;

  @Option(
      names = "--rsa",
      description =
          "Create RSA keys, for devices without elliptic curve support, like older Tasmota versions.")
  boolean rsa;

  @Option(names = "--force", description = "Overwrite existing files.")
  boolean force;

  @Override
  public void run() {
    try {
      clients.forEach(client -> checkName("--client", client));
      nodes.forEach(node -> checkName("--cluster", node));
      hosts.forEach(this::checkHost);
      if (Windows.isRunning()
          && clients.stream().map(name -> name.toLowerCase(Locale.ROOT)).distinct().count()
              < clients.stream().distinct().count()) {
        throw usageError(
            "--client: two names differ only in case, so Windows would give them the same file");
      }
      if (days < 1 || days > CertificateAuthority.CLUSTER_LIFETIME.toDays()) {
        throw usageError("--days must be 1 to " + CertificateAuthority.CLUSTER_LIFETIME.toDays());
      }
      if (Stream.of(force, renew, newAuthority, dropOldAuthority).filter(on -> on).count() > 1) {
        throw usageError(
            "Use only one of --force, --renew, --new-authority and --drop-old-authority");
      }
      if (!nodes.isEmpty()) {
        runForCluster();
        return;
      }
      if (renew || newAuthority || dropOldAuthority) {
        throw usageError("This option is for cluster certificates: name the nodes with --cluster");
      }
      Map<String, String> files = createFiles();
      List<String> existing =
          files.keySet().stream().filter(name -> Files.exists(dir.resolve(name))).toList();
      if (!existing.isEmpty() && !force) {
        throw new CommandFailedException(
            "%s already contains %s; use --force to overwrite"
                .formatted(dir, String.join(", ", existing)));
      }
      Files.createDirectories(dir);
      for (Map.Entry<String, String> file : files.entrySet()) {
        Path path = dir.resolve(file.getKey());
        if (file.getKey().endsWith(".key")) {
          FileArguments.write(path, file.getValue());
        } else {
          Files.writeString(path, file.getValue());
        }
      }
      explain(files.keySet());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void checkName(String option, String name) {
    if (!name.matches("[A-Za-z0-9._@-]{1,64}") || name.startsWith(".")) {
      throw new ParameterException(
          spec.commandLine(),
          "%s %s: use 1 to 64 letters, digits, '.', '_', '@' or '-'".formatted(option, name));
    }
  }

  private void checkHost(String host) {
    if (!host.matches("(\\*\\.)?[\\w.-]+|[\\p{XDigit}.]*(:[\\p{XDigit}.]*){2,7}")) {
      throw usageError(
          "--host %s: write only the name or address, like mqtt.example.com or 192.168.1.10"
              .formatted(host));
    }
  }

  private void runForCluster() throws IOException {
    if (!(clients.isEmpty() && hosts.isEmpty())) {
      throw usageError("--cluster cannot be used together with --client and --host");
    }
    if (rsa) {
      throw usageError(
          "--rsa is for the certificates of a server and its clients, not for --cluster");
    }
    if (nodes.contains("ca")) {
      throw usageError("--cluster ca: this name is reserved for the CA files; choose another one");
    }
    PrintWriter out = spec.commandLine().getOut();
    var files = new NodeCertificates(dir, nodes, Duration.ofDays(days), out);
    if (renew) {
      files.renew();
    } else if (newAuthority) {
      files.changeAuthority();
    } else if (dropOldAuthority) {
      files.dropOldAuthority();
    } else {
      files.create(force);
    }
    out.flush();
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private Map<String, String> createFiles() {
    CertificateAuthority ca = createCa();
    Set<String> names = new LinkedHashSet<>(List.of("localhost", "127.0.0.1", "::1"));
    names.addAll(hosts);
    Map<String, String> files = new LinkedHashMap<>();
    files.put("ca.crt", ca.certificatePem());
    CertificateAuthority.Issued server = ca.issueServer(new ArrayList<>(names));
    files.put("server.crt", server.certificatePem());
    files.put("server.key", server.keyPem());
    for (String client : clients) {
      CertificateAuthority.Issued issued = ca.issueClient(client);
      files.put("client-" + client + ".crt", issued.certificatePem());
      files.put("client-" + client + ".key", issued.keyPem());
    }
    return files;
  }

  private void explain(Set<String> files) {
    PrintWriter out = spec.commandLine().getOut();
    out.println("Wrote to " + dir + ": " + String.join(", ", files));
    out.println();
    out.println("To use them, add this to relais.yaml:");
    out.println("  listeners:");
    out.println("    - bind: " + (hosts.isEmpty() ? "127.0.0.1" : "0.0.0.0") + ":8883");
    out.println("      transport: tls");
    out.println("      tls:");
    out.println("        certificate: " + dir.resolve("server.crt"));
    out.println("        key: " + dir.resolve("server.key"));
    if (!clients.isEmpty()) {
      out.println("        ca: " + dir.resolve("ca.crt"));
      out.println("        client-certificate: required");
    }
    out.println();
    String client =
        clients.isEmpty()
            ? ""
            : " --cert %s --key %s"
                .formatted(
                    dir.resolve("client-" + clients.getFirst() + ".crt"),
                    dir.resolve("client-" + clients.getFirst() + ".key"));
    out.println("Then publish a message:");
    out.println(
        "  mosquitto_pub -h localhost -p 8883 --cafile %s%s -t test -m hello"
            .formatted(dir.resolve("ca.crt"), client));
    out.flush();
  }

  private CertificateAuthority createCa() {
    return CertificateAuthority.create(
        "Relais development authority", Duration.ofDays(days), rsa ? "RSA" : "EC");
  }
}
