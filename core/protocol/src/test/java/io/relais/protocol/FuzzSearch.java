package io.relais.protocol;

import static java.util.Objects.requireNonNull;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adapts a [FuzzTarget] to Jazzer. `testing/system-tests/fuzz` starts this class in the directory
/// of the target's module.
///
/// Owner: Jazzer's thread.
public final class FuzzSearch {
  private static @Nullable FuzzTarget target;

  private FuzzSearch() {}

  /// Creates the target and writes its known inputs to the seed directory, which Jazzer reads
  /// afterwards.
  ///
  /// @param arguments the target's class name, followed by the target's name
  public static void fuzzerInitialize(String[] arguments) throws Exception {
    var constructor = Class.forName(arguments[0]).getDeclaredConstructor();
    constructor.setAccessible(true);
    var chosen = (FuzzTarget) constructor.newInstance();
    Path seeds = Path.of("target", "fuzz", arguments[1], "seeds");
    for (Map.Entry<String, byte[]> input : FuzzInputs.known(chosen).entrySet()) {
      Files.write(seeds.resolve(input.getKey()), input.getValue());
    }
    target = chosen;
  }

  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    FuzzLimits.search(requireNonNull(target), input);
  }
}
