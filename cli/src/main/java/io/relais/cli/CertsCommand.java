package io.relais.cli;

import io.relais.manager.Authority;
import io.relais.manager.PrivateFile;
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
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `relais certs`: a certificate authority for development, and certificates from it. The
/// authority's key is thrown away, so that nobody can make more of them: run it again for another
/// set.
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
          "Another name or address of the server, besides localhost, 127.0.0.1 and ::1."
              + " Repeatable.")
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
          "Create certificates for the nodes of a cluster instead, with an authority of their own:"
              + " n1,n2,n3.")
  List<String> nodes = List.of();

  @Option(names = "--force", description = "Overwrite existing files.")
  boolean force;

  @Override
  public void run() {
    try {
      clients.forEach(client -> checkName("--client", client));
      nodes.forEach(node -> checkName("--cluster", node));
      if (!nodes.isEmpty() && !(clients.isEmpty() && hosts.isEmpty())) {
        throw new ParameterException(
            spec.commandLine(), "--cluster cannot be used together with --client and --host");
      }
      Map<String, String> files = nodes.isEmpty() ? make() : makeForCluster();
      List<String> existing =
          files.keySet().stream().filter(name -> Files.exists(dir.resolve(name))).toList();
      if (existing.contains("cluster-ca.crt") && !force) {
        throw new CommandFailure(
            dir
                + " already contains cluster-ca.crt, whose key was not kept."
                + " To add a node, give it a copy of another node's certificate and key."
                + " --force creates a new authority, and then all nodes need new certificates");
      }
      if (!existing.isEmpty() && !force) {
        throw new CommandFailure(
            "%s already contains %s; use --force to overwrite"
                .formatted(dir, String.join(", ", existing)));
      }
      Files.createDirectories(dir);
      for (Map.Entry<String, String> file : files.entrySet()) {
        Path path = dir.resolve(file.getKey());
        if (file.getKey().endsWith(".key")) {
          PrivateFile.replace(path, file.getValue());
        } else {
          Files.writeString(path, file.getValue());
        }
      }
      if (nodes.isEmpty()) {
        explain(files.keySet());
      } else {
        explainCluster(files.keySet());
      }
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

  private Map<String, String> makeForCluster() {
    Authority authority = authority();
    Map<String, String> files = new LinkedHashMap<>();
    files.put("cluster-ca.crt", authority.certificatePem());
    for (String node : nodes) {
      Authority.Issued issued = authority.issueNode(node);
      files.put("cluster-" + node + ".crt", issued.certificatePem());
      files.put("cluster-" + node + ".key", issued.keyPem());
    }
    return files;
  }

  private void explainCluster(Set<String> files) {
    String node = nodes.getFirst();
    PrintWriter out = spec.commandLine().getOut();
    out.println("Wrote to " + dir + ": " + String.join(", ", files));
    out.println();
    out.println(
        "Give each node cluster-ca.crt and its own certificate and key. They are valid for a year.");
    out.println("Then add this to the relais.yaml of " + node + ", and likewise for the others:");
    out.println("  cluster:");
    out.println("    tls:");
    out.println("      certificate: " + dir.resolve("cluster-" + node + ".crt"));
    out.println("      key: " + dir.resolve("cluster-" + node + ".key"));
    out.println("      ca: " + dir.resolve("cluster-ca.crt"));
    out.flush();
  }

  private Map<String, String> make() {
    Authority authority = authority();
    Set<String> names = new LinkedHashSet<>(List.of("localhost", "127.0.0.1", "::1"));
    names.addAll(hosts);
    Map<String, String> files = new LinkedHashMap<>();
    files.put("ca.crt", authority.certificatePem());
    Authority.Issued server = authority.issueServer(new ArrayList<>(names));
    files.put("server.crt", server.certificatePem());
    files.put("server.key", server.keyPem());
    for (String client : clients) {
      Authority.Issued issued = authority.issueClient(client);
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
    out.println("    - bind: 127.0.0.1:8883");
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

  private static Authority authority() {
    return Authority.create("Relais development authority", Duration.ofDays(365));
  }
}
