package io.relais.systemtests.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The classes of all product modules, without test classes, and the source tree that they were
/// built from.
///
/// Owner: immutable. The classes are imported only once, because the import takes most of the time
/// of these tests.
final class Product {
  static final JavaClasses CLASSES =
      new ClassFileImporter().withImportOption(Product::isProgram).importPackages("io.relais");

  /// The root of the repository. Maven runs a module's tests in the module's directory.
  static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  static {
    if (!Files.isDirectory(ROOT.resolve("core/broker"))) {
      throw new IllegalStateException(
          ROOT + " is not the repository; these tests run in its folder testing/system-tests");
    }
  }

  private Product() {}

  /// Reads the exceptions to a rule from `file`, skipping comments and empty lines.
  static List<String> exceptions(String file) throws IOException {
    return Files.readAllLines(Path.of("src/test/resources", file)).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .toList();
  }

  /// Excludes the test and benchmark tools, and the test classes that modules share.
  private static boolean isProgram(Location location) {
    return !location.contains("/io/relais/testkit/")
        && !location.contains("/io/relais/lab/")
        && !location.contains("/io/relais/systemtests/")
        && !location.contains("/io/relais/benchmarks/")
        && !location.contains("/test-classes/")
        && !location.contains("-tests.jar");
  }
}
