package io.relais.node.loader;

import io.relais.formats.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// A snapshot of the configuration file, and of the files that `RELAIS_*_FILE` environment
/// variables name, taken at startup or on a reload. A change through the API is merged with this
/// snapshot instead of the files on disk, so it never activates a file that somebody is still
/// editing.
///
/// Owner: any thread.
public final class SourceFiles {
  private final Value.Table yaml;
  private final Map<Path, String> secrets = new ConcurrentHashMap<>();

  SourceFiles(Value.Table yaml) {
    this.yaml = yaml;
  }

  /// Returns a copy, because loading modifies the table.
  Value.Table yaml() {
    return yaml.copy();
  }

  /// Returns the secret in a file. The file is read on the first call, and later calls return the
  /// cached value.
  String secretIn(Path file) throws IOException {
    String secret = secrets.get(file);
    if (secret == null) {
      secret = SavedText.secretIn(file);
      secrets.put(file, secret);
    }
    return secret;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SourceFiles files
        && yaml.equals(files.yaml)
        && secrets.equals(files.secrets);
  }

  @Override
  public int hashCode() {
    return yaml.hashCode();
  }
}
