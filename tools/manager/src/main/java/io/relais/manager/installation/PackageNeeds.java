package io.relais.manager.installation;

import io.relais.api.Json;
import io.relais.manager.host.Programs;
import io.relais.manager.release.PackageCache;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// The requirements that a package places on a machine.
///
/// @param processor the processor architecture, or null if the package has no Java runtime
/// @param glibcMinor the minimum minor version of glibc 2, or 0 for a container image, which
///   contains its own glibc
public record PackageNeeds(@Nullable String processor, int glibcMinor) {
  private static final Pattern GLIBC = Pattern.compile("GLIBC_2\\.(\\d{1,3})");
  private static final int ELF_MACHINE_OFFSET = 18;

  /// Reads the requirements from a package. Reads the whole file, which also detects a truncated
  /// download.
  ///
  /// @param work an empty folder to unpack into
  public static PackageNeeds of(Path file, Path work) throws IOException {
    boolean isArchive = PackageCache.isArchive(file);
    Programs.run(
            Installation.LONG_TIMEOUT,
            "tar",
            "-xf",
            file.toString(),
            "-C",
            work.toString(),
            "--exclude=*.jar",
            "--exclude=*.aot",
            "--exclude=*/native/*",
            "--strip-components=" + (isArchive ? 1 : 0))
        .orFail();
    return isArchive ? ofRuntime(work.resolve("runtime")) : ofImage(work);
  }

  private static PackageNeeds ofRuntime(Path runtime) throws IOException {
    Path java = runtime.resolve("bin/java");
    if (!Files.exists(java)) {
      return new PackageNeeds(null, 0);
    }
    List<Path> libraries;
    try (Stream<Path> all = Files.walk(runtime)) {
      libraries =
          all.filter(file -> file.toString().endsWith(".so") && Files.isRegularFile(file)).toList();
    }
    int minor = 0;
    for (Path library : libraries) {
      minor =
          GLIBC
              .matcher(bytes(library))
              .results()
              .mapToInt(found -> Integer.parseInt(found.group(1)))
              .reduce(minor, Math::max);
    }
    return new PackageNeeds(processorOf(bytes(java)), minor);
  }

  private static String bytes(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private static String processorOf(String program) throws IOException {
    boolean isElf = program.startsWith("\177ELF") && program.length() > ELF_MACHINE_OFFSET;
    return switch (isElf ? program.codePointAt(ELF_MACHINE_OFFSET) : 0) {
      case 0x3e -> "amd64";
      case 0xb7 -> "arm64";
      default ->
          throw new IOException(
              "the Java runtime in the package is not for Linux on amd64 or arm64; specify another"
                  + " package with --package FILE");
    };
  }

  private static PackageNeeds ofImage(Path folder) throws IOException {
    try {
      JsonNode manifest = Json.MAPPER.readTree(folder.resolve("manifest.json"));
      JsonNode configuration =
          Json.MAPPER.readTree(folder.resolve(manifest.at("/0/Config").asString("")));
      return new PackageNeeds(configuration.required("architecture").asString(), 0);
    } catch (JacksonException e) {
      throw new IOException(
          "the image does not declare its CPU architecture; use an image built by `relais package --image`",
          e);
    }
  }
}
