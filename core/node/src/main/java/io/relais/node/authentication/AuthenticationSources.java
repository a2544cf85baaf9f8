package io.relais.node.authentication;

import io.relais.broker.access.Authentication;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.BuiltInUsers;
import io.relais.broker.access.DecoySalts;
import io.relais.broker.access.PasswordFile;
import io.relais.broker.access.Passwords;
import io.relais.broker.access.Rehashing;
import io.relais.node.config.AuthenticationConfiguration;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.runtime.Closeables;
import io.relais.runtime.Threads;
import io.relais.storage.Users;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The configured authentication sources. When the configuration changes, the old sources stay open
/// for a while, so that logins in progress can finish.
///
/// Owner: one thread at a time may change the sources.
public final class AuthenticationSources implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuthenticationSources.class);
  private static final Duration CLOSE_DELAY = Duration.ofSeconds(30);

  /// The part of a configuration that determines the sources.
  ///
  /// @param listeners the settings of each listener, keyed by listener name
  record SourceSettings(AuthenticationConfiguration shared, Map<String, OfListener> listeners) {
    record OfListener(List<String> sources, @Nullable Path passwordFile) {
      boolean uses(AuthenticationSource source) {
        return ListenerConfiguration.asks(sources, source.name());
      }
    }

    static SourceSettings of(Configuration configuration) {
      Map<String, OfListener> listeners = new LinkedHashMap<>();
      configuration
          .listeners()
          .forEach(
              listener ->
                  listeners.put(
                      listener.name(),
                      new OfListener(listener.userSources(), listener.passwordFile())));
      return new SourceSettings(configuration.authentication(), listeners);
    }

    Set<Path> passwordFiles() {
      return Stream.concat(
              Stream.of(shared.passwordFile()),
              listeners.values().stream().map(OfListener::passwordFile))
          .filter(Objects::nonNull)
          .collect(Collectors.toSet());
    }
  }

  /// The sources of one configuration.
  private record Opened(
      SourceSettings settings,
      Map<Path, PasswordFile> files,
      List<AuthenticationSource> following,
      List<AutoCloseable> closeables) {
    static Opened of(SourceSettings settings, SourceOpener opener) throws IOException {
      List<AutoCloseable> closeables = new ArrayList<>();
      Map<Path, PasswordFile> files = new HashMap<>();
      for (Path path : settings.passwordFiles()) {
        files.put(path, new PasswordFile(path));
      }
      try {
        List<AuthenticationSource> following = opener.open(settings.shared, closeables);
        closeables.addAll(files.values());
        return new Opened(settings, files, following, closeables);
      } catch (IOException | RuntimeException e) {
        Closeables.closeAll(closeables);
        throw e;
      }
    }

    List<AuthenticationSource> following(String listener) {
      SourceSettings.OfListener of = settings.listeners.get(listener);
      return following.stream().filter(source -> of != null && of.uses(source)).toList();
    }
  }

  private final List<AuthenticationSource> first;
  private final SourceOpener opener;
  private final Passwords passwords;
  private final List<Thread> retiring = new ArrayList<>();
  private Opened opened;
  private volatile Runnable onChange = () -> {};
  private @Nullable BuiltInUsers users;
  private final Authentication authentication = new Authentication(List.of());
  private @Nullable DecoySalts salts;
  private @Nullable Rehashing rehashing;
  private @Nullable CredentialChecks checks;

  /// @param first sources that are queried before the configured sources
  /// @throws IOException with a message that names the file at fault
  public AuthenticationSources(
      List<AuthenticationSource> first, SourceOpener opener, Configuration configuration)
      throws IOException {
    this.first = first;
    this.opener = opener;
    this.passwords = opener.passwords();
    this.opened = Opened.of(SourceSettings.of(configuration), opener);
  }

  /// Adds the users in the store. Called once.
  public Authentication begin(Users stored) {
    users = new BuiltInUsers(null, stored, passwords);
    use();
    return authentication;
  }

  /// Starts accepting SCRAM logins. Called once.
  public void acceptScram(DecoySalts forUnknownUsers) {
    salts = forUnknownUsers;
    for (String listener : opened.settings.listeners.keySet()) {
      for (AuthenticationSource source : authentication.sourcesOf(listener)) {
        if (source instanceof BuiltInUsers builtIn) {
          builtIn.acceptScram(forUnknownUsers);
        }
      }
    }
    users().acceptScram(forUnknownUsers);
  }

  /// Sets the object that rehashes passwords, if the configuration enables rehashing. Called once.
  public void rehashBy(Rehashing by) {
    rehashing = by;
    useAlgorithm();
  }

  /// Keeps refusing wrong credentials after the last user or source is removed. Called once, before
  /// the listeners open.
  public void keepChecking(CredentialChecks recorded) {
    checks = recorded;
    useChecks();
  }

  private void useChecks() {
    CredentialChecks recorded = checks;
    if (recorded == null) {
      return;
    }
    if (users().hasUsers() || !opened.files.isEmpty() || !opened.following.isEmpty()) {
      recorded.record();
    }
    // A listener with a further source checks credentials anyway, and the API should not report
    // users that do not exist.
    boolean isOnlySource =
        opened.settings.listeners.entrySet().stream()
            .anyMatch(
                listener ->
                    listener.getValue().uses(users())
                        && opened.following(listener.getKey()).isEmpty());
    users().checkWithoutUsers(() -> isOnlySource && recorded.areRecorded());
  }

  private void useAlgorithm() {
    AuthenticationConfiguration shared = opened.settings.shared;
    users().hashWith(shared.passwordHash(), shared.rehash() ? rehashing : null);
  }

  private void use() {
    Opened now = opened;
    AuthenticationConfiguration shared = now.settings.shared;
    users()
        .change(
            now.files.get(shared.passwordFile()), listener -> !now.following(listener).isEmpty());
    users().limitWrongPasswords(shared.wrongPasswords());
    useAlgorithm();
    useChecks();
    List<AuthenticationSource> all = new ArrayList<>(first);
    all.add(users());
    all.addAll(now.following);
    Map<String, List<AuthenticationSource>> byListener = new HashMap<>();
    now.settings.listeners.forEach(
        (listener, settings) -> {
          List<AuthenticationSource> listenerSources =
              new ArrayList<>(settings.sources.isEmpty() ? List.of() : first);
          PasswordFile listenerFile = now.files.get(settings.passwordFile);
          if (listenerFile != null) {
            listenerSources.add(usersOfListener(listener, listenerFile));
            all.add(listenerSources.getLast());
          } else if (settings.uses(users())) {
            listenerSources.add(users());
          }
          listenerSources.addAll(now.following(listener));
          if (listenerSources.isEmpty() && !settings.sources.isEmpty()) {
            // `user-sources` names only sources that are not configured
            listenerSources.add(BuiltInUsers.nobody(passwords));
          }
          byListener.put(listener, listenerSources);
        });
    authentication.change(all, byListener);
    now.files.values().forEach(file -> file.watch(() -> onChange.run()));
  }

  private BuiltInUsers usersOfListener(String listener, PasswordFile file) {
    var listenerUsers =
        BuiltInUsers.ofListener(listener, file, passwords, !opened.following(listener).isEmpty());
    listenerUsers.limitWrongPasswords(opened.settings.shared.wrongPasswords());
    if (salts != null) {
      listenerUsers.acceptScram(salts);
    }
    return listenerUsers;
  }

  /// @param callback runs on any thread after a password file or the sources have changed, so that
  ///   it can disconnect the clients whose login is no longer valid
  public void onChange(Runnable callback) {
    onChange = callback;
  }

  public BuiltInUsers users() {
    if (users == null) {
      throw new IllegalStateException("The sources are asked for users before the state is open");
    }
    return users;
  }

  /// Whether a listener has any configured authentication source.
  public boolean areConfigured(String listener) {
    return authentication.sourcesOf(listener).stream().anyMatch(AuthenticationSource::isConfigured);
  }

  /// Sources that are open but not yet in use.
  public final class Prepared {
    private final @Nullable Opened next;

    private Prepared(@Nullable Opened next) {
      this.next = next;
    }

    public void use() {
      if (next == null) {
        return;
      }
      List<AutoCloseable> replaced = opened.closeables;
      opened = next;
      AuthenticationSources.this.use();
      onChange.run();
      retire(replaced);
    }

    public void discard() {
      if (next != null) {
        Closeables.closeAll(next.closeables);
      }
    }
  }

  /// @throws IOException with a message that names the file at fault. Nothing has changed in that
  ///   case
  public Prepared prepare(Configuration configuration) throws IOException {
    SourceSettings desired = SourceSettings.of(configuration);
    return new Prepared(desired.equals(opened.settings) ? null : Opened.of(desired, opener));
  }

  private void retire(List<AutoCloseable> old) {
    retiring.removeIf(thread -> !thread.isAlive());
    if (old.isEmpty()) {
      return;
    }
    retiring.add(
        Threads.light()
            .name("relais-retiring-sources")
            .start(
                () -> {
                  try {
                    Thread.sleep(CLOSE_DELAY);
                  } catch (InterruptedException e) {
                    LOG.debug(
                        "Closing the previous sources immediately, because the node is stopping");
                  }
                  Closeables.closeAll(old);
                }));
  }

  @Override
  public void close() {
    retiring.forEach(Thread::interrupt);
    Closeables.closeAll(opened.closeables);
  }
}
