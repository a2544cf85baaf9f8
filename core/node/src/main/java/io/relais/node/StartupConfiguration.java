package io.relais.node;

import io.relais.broker.access.AuthenticationSource;
import io.relais.cluster.Store;
import io.relais.node.authentication.AuthenticationSources;
import io.relais.node.authentication.SourceOpener;
import io.relais.node.configuration.IsolatedCopy;
import io.relais.node.configuration.LiveConfiguration;
import io.relais.node.configuration.OriginMigration;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.node.loader.Loaded;
import io.relais.node.loader.Problem;
import io.relais.node.loader.RecordedTenants;
import io.relais.node.loader.Stored;
import io.relais.node.secrets.Keyring;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The configuration with which a node starts, and the files and services that the configuration
/// needs.
///
/// @param stored the values set through the API
/// @param conflict why this node cannot apply the stored values, or null if it can
record StartupConfiguration(
    Loaded loaded, Stored stored, @Nullable String conflict, AuthenticationSources sources) {
  private static final Logger LOG = LoggerFactory.getLogger(StartupConfiguration.class);

  /// Merges the values set through the API into the configuration. In a cluster, these values may
  /// come from another node and conflict with this node's configuration. The node then starts
  /// without them. But if they define tenants, or JWT or HTTP authentication that the node would
  /// otherwise lack, the start fails, because clients would be admitted unchecked.
  ///
  /// @param given the configuration without the values set through the API. It takes precedence
  ///   over those values
  /// @throws IOException with a message that names the file at fault
  static StartupConfiguration of(
      Loaded given,
      Store store,
      Keyring keyring,
      NodeOptions options,
      SourceOpener opener,
      List<FeatureFactory<?>> features)
      throws IOException {
    List<AuthenticationSource> first =
        Stream.concat(options.sources().stream(), opener.plugins().authenticatorsOfHost().stream())
            .toList();
    Stored stored =
        OriginMigration.addTo(LiveConfiguration.stored(given.schema(), store, keyring), store);
    for (String key : LiveConfiguration.leftOut(stored, store)) {
      LOG.warn(
          "Ignoring a setting made through the API: {} {}",
          key,
          given.schema().problemWithSharing(key));
    }
    Problem noAudience = FileCheck.missingAudience(given).orElse(null);
    if (noAudience != null && !stored.values().containsKey("authentication.jwt.audience")) {
      throw new InvalidConfiguration(List.of(noAudience));
    }
    RecordedTenants recorded =
        new IsolatedCopy(given.configuration().usesIsolatedCopy(), store).recordedTenants();
    try {
      Loaded loaded =
          stored == Stored.NONE && !recorded.hasMembers()
              ? given
              : given.withStored(stored, recorded);
      var startup =
          new StartupConfiguration(loaded, stored, null, open(loaded, first, opener, features));
      reportStoredValues(given, loaded, stored, options);
      return startup;
    } catch (IOException | InvalidConfiguration e) {
      if (stored == Stored.NONE || !store.isShared() || clientChecksDependOn(stored, given)) {
        throw e;
      }
      LOG.warn(LiveConfiguration.CONFIG_REJECTED_WARNING, stored.revision(), e.getMessage());
      return new StartupConfiguration(
          given, stored, e.getMessage(), open(given, first, opener, features));
    }
  }

  private static boolean clientChecksDependOn(Stored stored, Loaded given) {
    var local = given.configuration().authentication();
    return stored.values().keySet().stream()
        .anyMatch(
            key ->
                key.startsWith("tenants.")
                    || key.startsWith("authentication.jwt.") && local.jwt() == null
                    || key.startsWith("authentication.http.") && local.http() == null);
  }

  private static AuthenticationSources open(
      Loaded loaded,
      List<AuthenticationSource> first,
      SourceOpener opener,
      List<FeatureFactory<?>> features)
      throws IOException {
    for (FeatureFactory<?> feature : features) {
      for (FileCheck.Reading file : feature.files(loaded.configuration()).values()) {
        file.run();
      }
    }
    return new AuthenticationSources(first, opener, loaded.configuration());
  }

  private static void reportStoredValues(
      Loaded given, Loaded loaded, Stored stored, NodeOptions options) {
    loaded.warnings().stream()
        .filter(warning -> !given.warnings().contains(warning))
        .forEach(LOG::warn);
    if (!loaded.configuration().log().equals(given.configuration().log())) {
      options.onLog().accept(loaded.configuration().log());
    }
    if (!stored.values().isEmpty()) {
      LOG.info(
          "Revision {} of the configuration is active. Settings changed through the API: {}",
          stored.revision(),
          String.join(", ", new TreeSet<>(stored.values().keySet())));
    }
  }
}
