package io.relais.features.telemetry.imports;

import static java.util.stream.Collectors.joining;

import io.relais.rules.rule.Unreadable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that an InfluxDB export contains points from only one database and retention policy.
///
/// Owner: one pass over the file.
final class ExportContext {
  private String database = "";
  private String retentionPolicy = "";
  private boolean hasChanged = true;
  private @Nullable String source;

  void onComment(String line) {
    String value = line.substring(line.indexOf(':') + 1);
    if (line.startsWith("# CONTEXT-DATABASE:")) {
      database = value;
    } else if (line.startsWith("# CONTEXT-RETENTION-POLICY:")) {
      retentionPolicy = value;
    }
    hasChanged = true;
  }

  void onPoint() throws Unreadable {
    if (!hasChanged) {
      return;
    }
    hasChanged = false;
    String next =
        Stream.of(database, retentionPolicy).filter(name -> !name.isEmpty()).collect(joining("."));
    if (source != null && !source.equals(next)) {
      throw FileText.invalid(
          "The file has both %s and %s. Export one of them, with -database and -retention."
              .formatted(source, next));
    }
    source = next;
  }
}
