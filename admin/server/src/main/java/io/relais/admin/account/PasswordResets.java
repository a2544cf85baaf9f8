package io.relais.admin.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.access.Passwords;
import io.relais.broker.control.FieldCheck;
import io.relais.cluster.Store;
import io.relais.rest.AuditLog;
import io.relais.runtime.Worker;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets the owner of a data directory set an account's password. The request is a file in that
/// directory, which the node reads and then stores like any other change. A reset therefore works
/// while the node is running, and in a cluster.
///
/// Owner: the caller of [#apply] until [#start] is called, then the thread
/// `relais-password-resets`.
public final class PasswordResets implements AutoCloseable {
  /// The file that contains the first password of `admin`, if the node generated that password.
  public static final String FIRST_PASSWORD_FILE = "admin-password";

  /// The file that explains why the last reset request was refused.
  public static final String REFUSAL_FILE = "password-refused";

  private static final Logger LOG = LoggerFactory.getLogger(PasswordResets.class);
  private static final String REQUEST_SUFFIX = ".password-reset";
  private static final int NAMES_SHOWN_MAX = 20;
  private static final String NODE_OWNED_FILE = "format";
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final Path data;
  private final Store store;
  private final Accounts accounts;
  private final Tokens tokens;
  private final AuditLog audit;
  private final Worker worker =
      Worker.platform(
          "password-resets",
          () -> {
            apply();
            return POLL_INTERVAL;
          });
  private String lastLoggedError = "";

  public PasswordResets(Path data, Store store, Accounts accounts, Tokens tokens, AuditLog audit) {
    this.data = data;
    this.store = store;
    this.accounts = accounts;
    this.tokens = tokens;
    this.audit = audit;
  }

  /// Writes a password reset request to the data directory.
  ///
  /// @return the request file, which the node deletes after it has applied or refused the request
  /// @throws IOException with a message for the user
  public static Path request(Path data, String account, String password) throws IOException {
    var check = new FieldCheck();
    check.name("The name of the account", account);
    if (check.first() != null) {
      throw new IOException(check.first());
    }
    Path file = data.resolve(System.currentTimeMillis() + "-" + UUID.randomUUID() + REQUEST_SUFFIX);
    Path unfinished = Path.of(file + ".unfinished");
    String where = data.toAbsolutePath().normalize().toString();
    try {
      UserPrincipal nodeUser = Files.getOwner(data.resolve(NODE_OWNED_FILE));
      Files.deleteIfExists(data.resolve(REFUSAL_FILE));
      PrivateFiles.write(unfinished, account + "\n" + Passwords.hash(password) + "\n");
      try {
        Files.getFileAttributeView(
                unfinished, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .setOwner(nodeUser);
        PrivateFiles.move(unfinished, file);
        return file;
      } finally {
        Files.deleteIfExists(unfinished);
      }
    } catch (NoSuchFileException e) {
      throw new IOException(
          "There is no Relais data in %s; specify the data directory, like /var/lib/relais"
              .formatted(where),
          e);
    } catch (FileSystemException e) {
      throw new IOException(
          "Cannot write to %s: %s; run this as the user that runs the node, or with sudo"
              .formatted(where, requireNonNullElse(e.getReason(), "permission denied")),
          e);
    }
  }

  public void start() {
    worker.startAfter(POLL_INTERVAL);
  }

  /// Applies the pending requests, oldest first.
  public void apply() {
    try (Stream<Path> files = Files.list(data)) {
      for (Path file :
          files.filter(path -> path.toString().endsWith(REQUEST_SUFFIX)).sorted().toList()) {
        if (store.hasQuorum()) {
          apply(file);
          Files.delete(file);
        }
      }
    } catch (IOException | RuntimeException e) {
      if (!lastLoggedError.equals(e.toString())) {
        lastLoggedError = e.toString();
        LOG.warn("`relais store reset-password` does not work at the moment: {}", lastLoggedError);
      }
    }
  }

  private void apply(Path file) throws IOException {
    // Check the file's owner, because other users may be able to write to the directory.
    boolean isOwnedByNode =
        Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
            && Files.getOwner(file, LinkOption.NOFOLLOW_LINKS)
                .equals(Files.getOwner(data.resolve(NODE_OWNED_FILE)));
    List<String> lines =
        isOwnedByNode ? new String(Files.readAllBytes(file), UTF_8).lines().toList() : List.of();
    if (lines.size() != 2 || !lines.getLast().startsWith("$")) {
      LOG.warn("{} is ignored, because it is damaged or belongs to another user", file);
      return;
    }
    String account = lines.getFirst();
    Instant requestedAt = Files.getLastModifiedTime(file).toInstant();
    String refusal = refusal(account, requestedAt);
    if (refusal != null) {
      LOG.warn("`relais store reset-password` has changed nothing: {}", refusal);
      PrivateFiles.write(data.resolve(REFUSAL_FILE), refusal);
      return;
    }
    accounts.reset(account, lines.getLast(), requestedAt);
    tokens.closeOthers(account, "");
    audit.noteCommand("relais store reset-password", Map.of("username", account));
    if (account.equals(Accounts.FIRST)) {
      Files.deleteIfExists(data.resolve(FIRST_PASSWORD_FILE));
    }
    LOG.info("`relais store reset-password` has given the account '{}' a new password", account);
  }

  private @Nullable String refusal(String account, Instant requestedAt) {
    if (accounts.hasChangedSince(account, requestedAt)) {
      return "the account '%s' was changed after this request".formatted(account);
    }
    if (account.equals(Accounts.FIRST) || accounts.get(account) != null) {
      return null;
    }
    List<String> names =
        accounts.isFresh()
            ? List.of(Accounts.FIRST)
            : accounts.names().stream().limit(NAMES_SHOWN_MAX).toList();
    return "there is no account '%s'; existing accounts include %s"
        .formatted(account, String.join(", ", names));
  }

  @Override
  public void close() {
    worker.close();
  }
}
