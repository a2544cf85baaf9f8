package io.relais.systemtests.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// What the program consists of: the classes of its modules, without those of tests, and the source
/// tree that they came from.
///
/// Owner: immutable; imported once, since that takes most of the time of these tests.
final class Product {
  static final JavaClasses CLASSES =
      new ClassFileImporter().withImportOption(Product::isProgram).importPackages("io.relais");

  /// Maven runs the tests of a module in its folder.
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  static {
    if (!Files.isDirectory(ROOT.resolve("core/broker"))) {
      throw new IllegalStateException(
          ROOT + " is not the repository; these tests run in its folder testing/system-tests");
    }
  }

  private Product() {}

  /// The listed exceptions to a rule, without the comments that explain them.
  static List<String> exceptions(String file) throws IOException {
    return Files.readAllLines(Path.of("src/test/resources", file)).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .toList();
  }

  /// Not the tools for tests and measurements, nor the test classes that modules share.
  private static boolean isProgram(Location location) {
    return !location.contains("/io/relais/testkit/")
        && !location.contains("/io/relais/lab/")
        && !location.contains("/io/relais/systemtests/")
        && !location.contains("/io/relais/benchmarks/")
        && !location.contains("/test-classes/")
        && !location.contains("-tests.jar");
  }
}
