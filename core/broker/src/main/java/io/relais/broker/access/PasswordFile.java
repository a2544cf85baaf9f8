package io.relais.broker.access;

import io.relais.formats.SavedText;
import io.relais.runtime.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Users from a file with one `user:$argon2id$...` line per user, as written by `relais passwd`.
/// Lines from mosquitto_passwd are also accepted. Like Mosquitto, this class skips other lines with
/// a warning. The file is checked for changes every second.
///
/// Owner: a virtual thread replaces `users`, and any thread may read that field.
public final class PasswordFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PasswordFile.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final Path file;
  private volatile Map<String, String> users;
  private FileTime modified; // this field and `failing` belong to the watcher thread
  private boolean failing;
  private @Nullable Thread watcher;

  /// @throws IOException if the file cannot be read, contains an invalid SCRAM verifier, or has
  ///   malformed lines and no valid `user:hash` line. The message names the file and, if a line is
  ///   at fault, its number
  public PasswordFile(Path file) throws IOException {
    this.file = file;
    this.modified = Files.getLastModifiedTime(file);
    this.users = read(file, LOG::warn);
  }

  /// Validates a file without using its users.
  ///
  /// @param warnings receives a message about the lines that a node would skip
  public static void check(Path file, Consumer<String> warnings) throws IOException {
    var unused = read(file, warnings);
  }

  private static Map<String, String> read(Path file, Consumer<String> warnings) throws IOException {
    Map<String, String> users = new HashMap<>();
    List<Integer> skipped = new ArrayList<>();
    int number = 0;
    for (String line : SavedText.lenient(Files.readAllBytes(file)).lines().toList()) {
      number++;
      if (line.isBlank() || line.stripLeading().startsWith("#")) {
        continue;
      }
      int colon = line.indexOf(':');
      String name = line.substring(0, Math.max(0, colon));
      String hash = line.substring(colon + 1).strip();
      if (name.isBlank() || name.indexOf('\uFFFD') >= 0 || !Passwords.looksLikeHash(hash)) {
        skipped.add(number);
        continue;
      }
      String problem = Passwords.isScram(hash) ? Passwords.problemWithHash(hash) : null;
      if (problem != null) {
        throw new IOException(file + " line " + number + ": the SCRAM verifier " + problem);
      }
      // Mosquitto ignores whitespace around a name.
      users.put(ForeignHash.hasForeignPrefix(hash) ? name.strip() : name, hash);
    }
    if (!skipped.isEmpty()) {
      String mistake =
          "%s line %d: expected `user:hash` in UTF-8, as `relais passwd` or `mosquitto_passwd` writes it"
              .formatted(file, skipped.getFirst());
      if (users.isEmpty()) {
        throw new IOException(mistake);
      }
      warnings.accept("%s. Lines skipped: %d".formatted(mistake, skipped.size()));
    }
    return Map.copyOf(users);
  }

  /// @return null if the user does not exist
  @Nullable String passwordHash(String username) {
    return users.get(username);
  }

  Map<String, String> hashes() {
    return users;
  }

  public Set<String> names() {
    return users.keySet();
  }

  /// Starts watching the file for changes.
  ///
  /// @param onChange runs on a virtual thread after the users or their hashes have changed
  public void watch(Runnable onChange) {
    watcher = Threads.light().name("relais-password-file").start(() -> run(onChange));
  }

  private void run(Runnable onChange) {
    while (true) {
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) { // interrupted by close()
        return;
      }
      readAgain(onChange);
    }
  }

  private void readAgain(Runnable onChange) {
    try {
      FileTime time = Files.getLastModifiedTime(file);
      if (time.equals(modified) && !failing) {
        return;
      }
      Map<String, String> before = users;
      users = read(file, LOG::warn);
      modified = time;
      failing = false;
      LOG.info("{} changed: {} users", file, users.size());
      if (!before.equals(users)) {
        onChange.run();
      }
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("Cannot reload {}, so the users are unchanged: {}", file, e.toString());
      }
      failing = true;
    }
  }

  @Override
  public void close() {
    if (watcher != null) {
      watcher.interrupt();
    }
  }
}
