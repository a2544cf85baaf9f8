package io.relais.features.homeassistant;

import static java.util.Objects.requireNonNull;

import io.relais.api.Json;
import io.relais.broker.access.Passwords;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.SecretFields;
import io.relais.broker.settings.Transport;
import io.relais.node.FeatureFactory;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Stage;
import io.relais.rest.BearerTokens;
import io.relais.runtime.Worker;
import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import io.relais.storage.Command;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Supports running Relais as a Home Assistant app: announces the node to the Home Assistant
/// Supervisor, and writes backups when the app requests them.
///
/// Owner: the thread that starts and stops the node.
public final class HomeAssistantFeature implements Feature {
  public static final class Factory implements FeatureFactory<HomeAssistantFeature>, Plugin {
    @Override
    public HomeAssistantFeature start(FeatureContext context) {
      return new HomeAssistantFeature(context);
    }

    @Override
    public String name() {
      return AppKeys.SECTION;
    }

    @Override
    public List<Extension> extensions() {
      return List.of(
          new Extension(
              AppKeys.SECTION, "Settings managed by the Home Assistant app", AppKeys.class));
    }
  }

  private final FeatureContext context;
  private final DocumentCollection<String> passwords;
  private final List<Worker> workers = new ArrayList<>();

  private HomeAssistantFeature(FeatureContext context) {
    this.context = context;
    passwords =
        context
            .secrets()
            .collection(
                "home-assistant-users",
                String.class,
                (password, replacement) -> replacement.of(null, password));
    if (context.configuration().features().get(AppKeys.SECTION) instanceof AppKeys keys) {
      if (keys.token() != null && !context.isIsolated()) {
        workers.add(
            Worker.virtual(
                "supervisor",
                new Announcer(new SupervisorClient(keys), user -> login(keys.host(), user))));
      }
      workers.add(
          Worker.platform(
              "app-backup", new BackupRequests(context.configuration().data(), context.backups())));
      context.on(Stage.OPENING, () -> workers.forEach(Worker::start));
    }
  }

  private JsonNode login(String host, String username) throws IOException {
    ListenerConfiguration listener =
        context.configuration().listeners().stream()
            .filter(
                candidate ->
                    candidate.transport() == Transport.TCP
                        && !candidate.proxyProtocol()
                        && !candidate.hostPort().isLoopback())
            .findFirst()
            .orElseThrow(
                () -> new IOException("they need a listener for plain MQTT, like 0.0.0.0:1883"));
    ObjectNode login =
        Json.MAPPER
            .createObjectNode()
            .put("host", host)
            .put("port", listener.hostPort().port())
            .put("ssl", false)
            .put("protocol", "3.1.1");
    // Create a user only if the broker already checks passwords. A node without users ignores
    // passwords, so creating the first user would lock out devices that send one.
    boolean needsUser =
        !listener.allowAnonymous() || !context.broker().store().users().names().isEmpty();
    return needsUser
        ? login.put("username", username).put("password", passwordOf(username))
        : login;
  }

  private String passwordOf(String username) {
    String password = passwords.get(username);
    boolean isNew =
        password == null
            || SecretFields.isMissing(password)
            || context.broker().store().users().passwordHash(username) == null;
    if (isNew) {
      passwords.drop(username); // after a crash below, the next call creates a new password
      password = BearerTokens.random();
      var unused =
          BrokerAnswers.found(
              context.broker().submit(new Command.PutUser(username, Passwords.hash(password))));
      passwords.put(username, password);
    }
    return requireNonNull(password);
  }

  /// Announces the node again, because the port may have changed.
  @Override
  public Runnable reconfigure(Configuration next) {
    return () -> workers.forEach(Worker::wake);
  }

  @Override
  public void close() {
    workers.forEach(worker -> worker.closeAndWait(Duration.ofSeconds(5)));
  }
}
