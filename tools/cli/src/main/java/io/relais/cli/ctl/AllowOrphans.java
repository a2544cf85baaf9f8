package io.relais.cli.ctl;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The `--allow-orphans` option, which permits a change that leaves users without a tenant.
final class AllowOrphans {
  @Option(
      names = "--allow-orphans",
      description =
          "Make the change even if it leaves users without a tenant. They are refused until you release them.")
  boolean allowed;

  /// Returns a copy of the query parameters with this option added.
  Map<String, @Nullable Object> addTo(Map<String, ? extends @Nullable Object> query) {
    Map<String, @Nullable Object> all = new LinkedHashMap<>(query);
    if (allowed) {
      all.put("allowOrphans", "true");
    }
    return all;
  }
}
