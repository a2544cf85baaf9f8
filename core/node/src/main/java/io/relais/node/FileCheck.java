package io.relais.node;

import static java.util.Objects.requireNonNull;

import io.relais.broker.access.PasswordFile;
import io.relais.broker.listener.Listener;
import io.relais.broker.listener.ServerTls;
import io.relais.node.authentication.SourceOpener;
import io.relais.node.config.Configuration;
import io.relais.node.config.JwtConfiguration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.config.ProxyConfiguration;
import io.relais.node.config.TlsConfiguration;
import io.relais.node.extension.HostExtensions;
import io.relais.node.extension.RunningPlugins;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.node.loader.Loaded;
import io.relais.node.loader.Origin;
import io.relais.node.loader.Problem;
import io.relais.node.loader.Setting;
import io.relais.node.settings.OutgoingProxy;
import io.relais.node.settings.Settings;
import io.relais.node.store.ClusterCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Validates the files that a node needs at startup, by reading them as the node would. It opens no
/// listener and no store, but does open authenticators, authorizers and interceptors.
///
/// Owner: one check.
public final class FileCheck {
  /// Reads files, and keeps nothing open.
  public interface Reading {
    void run() throws IOException;
  }

  private final Loaded loaded;
  private final List<Problem> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private FileCheck(Loaded loaded) {
    this.loaded = loaded;
  }

  /// @return the warnings, including those in `loaded`
  /// @throws InvalidConfiguration with a problem for each file that would prevent the node from
  ///   starting
  public static List<String> of(Loaded loaded) {
    var check = new FileCheck(loaded);
    check.warnings.addAll(loaded.warnings());
    check.readAll(loaded.configuration());
    if (!check.problems.isEmpty()) {
      throw new InvalidConfiguration(check.problems);
    }
    return check.warnings;
  }

  private void readAll(Configuration configuration) {

    for (int i = 0; i < configuration.listeners().size(); i++) {
      ListenerConfiguration listener = configuration.listeners().get(i);
      if (!isWrittenAtStart(listener.tls())) {
        read(
            "listeners." + i + (listener.psk() == null ? ".tls" : ".psk"),
            () ->
                Listener.verify(
                    Settings.listener(
                        listener,
                        configuration,
                        configuration.admin(),
                        null,
                        loaded.schema().plugins()),
                    warnings::add));
      }
      Path passwordFile = listener.passwordFile();
      if (passwordFile != null) {
        read(
            "listeners." + i + ".password-file",
            () -> PasswordFile.check(passwordFile, warnings::add));
      }
    }
    TlsConfiguration https = configuration.admin().tls();
    if (https != null && !isWrittenAtStart(https)) {
      read(
          "admin.tls",
          () ->
              new ServerTls(
                      "admin", requireNonNull(Settings.tls(https, configuration.data(), null)))
                  .close());
    }

    var cluster = configuration.cluster() == null ? null : configuration.cluster().tls();
    if (cluster != null) {
      read("cluster.tls", () -> ClusterCertificates.read(cluster));
    }
    Path users = configuration.authentication().passwordFile();
    if (users != null) {
      read("authentication.password-file", () -> PasswordFile.check(users, warnings::add));
    }
    JwtConfiguration tokens = configuration.authentication().jwt();
    missingAudience(loaded).ifPresent(problems::add);
    if (tokens != null && tokens.jwksUrl() == null) {
      read("authentication.jwt", () -> SourceOpener.jwt(tokens).close());
    } else if (tokens != null) {
      read("authentication.jwt.ca", () -> SourceOpener.trusting(tokens.ca()));
    }
    var service = configuration.authentication().http();
    if (service != null) {
      read("authentication.http", () -> SourceOpener.http(service).close());
    }
    for (var source : configuration.authorization().sources()) {
      read("authorization.sources", () -> source.settings().open().close());
    }
    read("secrets.key-file", configuration.secrets()::keys);
    ProxyConfiguration proxy = configuration.proxy();
    if (proxy != null) {
      read("proxy.url", () -> new OutgoingProxy(proxy, loaded.sources().environment()));
    }
    FeatureFactories.onClassPath()
        .forEach(feature -> feature.files(configuration).forEach(this::read));
    openExtensions(configuration);
  }

  private void openExtensions(Configuration configuration) {
    try (var plugins =
        new RunningPlugins(
            loaded.schema().plugins(),
            HostExtensions.NONE,
            configuration.limits().pluginTimeout())) {
      configuration
          .authentication()
          .authenticators()
          .forEach(
              (name, settings) ->
                  read("authentication." + name, () -> plugins.open(name, settings).close()));
      configuration
          .authorization()
          .authorizers()
          .forEach(
              (name, settings) ->
                  read(
                      "authorization." + name,
                      () -> plugins.openAuthorizers(Map.of(name, settings))));
      configuration
          .interceptors()
          .byName()
          .forEach(
              (name, settings) ->
                  read(
                      "interceptors." + name,
                      () -> plugins.openInterceptors(Map.of(name, settings))));
    }
  }

  private boolean isWrittenAtStart(@Nullable TlsConfiguration tls) {
    return tls != null
        && tls.acme()
        && !Files.isReadable(tls.certificateIn(loaded.configuration().data()));
  }

  /// @param key the key of the setting or section that refers to the files
  private void read(String key, Reading reading) {
    try {
      reading.run();
    } catch (IOException e) {
      Origin origin = origin(loaded, key);
      String reason = String.valueOf(e.getMessage());
      problems.add(
          new Problem(
              origin,
              reason.startsWith(key + " cannot ") ? reason : key + " cannot be used: " + reason));
    }
  }

  /// Returns the problem of a configuration that has `jwks` without `audience`.
  static Optional<Problem> missingAudience(Loaded loaded) {
    return Optional.ofNullable(loaded.configuration().authentication().jwt())
        .filter(JwtConfiguration::lacksAudience)
        .map(
            unused ->
                new Problem(
                    origin(loaded, "authentication.jwt.jwks"),
                    "authentication.jwt.audience " + JwtConfiguration.AUDIENCE_MISSING));
  }

  private static Origin origin(Loaded loaded, String key) {
    return loaded.settings().stream()
        .filter(setting -> setting.key().equals(key) || setting.key().startsWith(key + "."))
        .map(Setting::origin)
        .filter(candidate -> !(candidate instanceof Origin.Standard))
        .findFirst()
        .orElseGet(Origin.Standard::new);
  }
}
