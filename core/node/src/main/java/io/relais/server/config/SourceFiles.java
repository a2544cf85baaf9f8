package io.relais.server.config;

import io.relais.formats.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// A snapshot of the configuration file, and of the files that `_FILE` variables name, taken at a
/// start or reload. Changes through the API use this snapshot, so that they never apply an
/// unfinished edit.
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

  /// Reads the file only the first time.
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
