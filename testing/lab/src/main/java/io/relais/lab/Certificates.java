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

  private final Path generatedDirectory;
  private final Path activeDirectory;

  /// @param program the `relais` command
  Certificates(Path home, List<String> program) throws IOException {
    generatedDirectory = home.resolve("certs");
    activeDirectory = Files.createDirectory(home.resolve("certs-in-use"));
    run(program);
    install(TRUSTED, CERTIFICATE, KEY);
  }

  List<String> settings() {
    return List.of(
        "cluster.tls.ca=" + activeDirectory.resolve(TRUSTED),
        "cluster.tls.certificate=" + activeDirectory.resolve(CERTIFICATE),
        "cluster.tls.key=" + activeDirectory.resolve(KEY));
  }

  void rotateCa(List<String> program) throws IOException, InterruptedException {
    run(program, "--new-authority");
    install(TRUSTED);
    Thread.sleep(READ_DELAY);
    install(CERTIFICATE, KEY);
    Thread.sleep(READ_DELAY);
    run(program, "--drop-old-authority");
    install(TRUSTED);
  }

  private void run(List<String> program, String... options) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("certs", "--cluster", "lab", "--dir", generatedDirectory.toString()));
    command.addAll(List.of(options));
    Commands.run(command.toArray(String[]::new));
  }

  private void install(String... files) throws IOException {
    for (String file : files) {
      Files.move(
          Files.copy(generatedDirectory.resolve(file), activeDirectory.resolve("new")),
          activeDirectory.resolve(file),
          ATOMIC_MOVE);
    }
  }
}
