package io.relais.lab;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The certificate that all nodes of the lab use. It is created and replaced as described in
/// docs/clustering.md.
///
/// Owner: the thread of the [Lab].
final class Certificates {
  private static final String TRUSTED = "cluster-ca.crt";
  private static final String CERTIFICATE = "cluster-lab.crt";
  private static final String KEY = "cluster-lab.key";

  /// The time after which a node has picked up changed certificate files.
  private static final Duration READ_DELAY = Duration.ofSeconds(3);

  private final Path made;
  private final Path used;

  /// @param program the `relais` command
  Certificates(Path home, List<String> program) throws IOException {
    made = home.resolve("certs");
    used = Files.createDirectory(home.resolve("certs-in-use"));
    run(program);
    hand(TRUSTED, CERTIFICATE, KEY);
  }

  List<String> settings() {
    return List.of(
        "cluster.tls.ca=" + used.resolve(TRUSTED),
        "cluster.tls.certificate=" + used.resolve(CERTIFICATE),
        "cluster.tls.key=" + used.resolve(KEY));
  }

  void changeAuthority(List<String> program) throws IOException, InterruptedException {
    run(program, "--new-authority");
    hand(TRUSTED);
    Thread.sleep(READ_DELAY);
    hand(CERTIFICATE, KEY);
    Thread.sleep(READ_DELAY);
    run(program, "--drop-old-authority");
    hand(TRUSTED);
  }

  private void run(List<String> program, String... options) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("certs", "--cluster", "lab", "--dir", made.toString()));
    command.addAll(List.of(options));
    Commands.run(command.toArray(String[]::new));
  }

  private void hand(String... files) throws IOException {
    for (String file : files) {
      Files.move(
          Files.copy(made.resolve(file), used.resolve("new")), used.resolve(file), ATOMIC_MOVE);
    }
  }
}
