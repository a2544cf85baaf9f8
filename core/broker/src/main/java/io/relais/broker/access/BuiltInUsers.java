package io.relais.broker.access;

import io.relais.protocol.ReasonCode;
import io.relais.storage.Users;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Users with passwords, from the store and from a password file. If both contain a user, the file
/// takes precedence. Users whose hash is a SCRAM verifier can also log in with a [ScramExchange].
///
/// Owner: any thread. Limits: see [Passwords] and [PasswordChecks]. An unknown user name that is
/// longer than [#NAME_LENGTH_MAX] characters is refused without hashing the password.
public final class BuiltInUsers implements AuthenticationSource {
  /// A login with an unknown user name normally still hashes the password, so that it takes as long
  /// as a real login. If the name has more characters than this, the login is refused immediately.
  private static final int NAME_LENGTH_MAX = 1_024;

  private volatile @Nullable PasswordFile file;
  private final @Nullable Users stored;
  private final String name;
  private final Passwords passwords;
  private final PasswordChecks checks;
  // Tests whether the listener with a given name queries further authentication sources after this
  // one.
  private volatile Predicate<String> followed;
  private volatile HashAlgorithm algorithm = HashAlgorithm.ARGON2ID;
  private volatile @Nullable Rehashing rehashing;
  private volatile @Nullable DecoySalts salts;
  private volatile BooleanSupplier checksWithoutUsers = () -> false;

  /// @param file the password file, or null if none is configured
  /// @param stored the users in the store
  public BuiltInUsers(@Nullable PasswordFile file, Users stored, Passwords passwords) {
    this(file, stored, passwords, false);
  }

  /// @param followed whether further authentication sources are queried after this one. If so, an
  ///   unknown user is passed to those sources immediately, without first spending the time of a
  ///   password check
  public BuiltInUsers(
      @Nullable PasswordFile file, Users stored, Passwords passwords, boolean followed) {
    this("users", file, stored, passwords, followed);
  }

  private BuiltInUsers(
      String name,
      @Nullable PasswordFile file,
      @Nullable Users stored,
      Passwords passwords,
      boolean followed) {
    this.name = name;
    this.followed = unused -> followed;
    this.file = file;
    this.stored = stored;
    this.passwords = passwords;
    this.checks = new PasswordChecks(passwords);
  }

  /// Creates the authentication source for a listener that has its own password file. The users in
  /// the store do not apply to that listener.
  public static BuiltInUsers ofListener(
      String listener, PasswordFile file, Passwords passwords, boolean followed) {
    return new BuiltInUsers("users of " + listener, file, null, passwords, followed);
  }

  /// Creates a source that knows no user, for a listener that must refuse all credentials.
  public static BuiltInUsers nobody(Passwords passwords) {
    var source = new BuiltInUsers("nobody", null, null, passwords, false);
    source.checkWithoutUsers(() -> true);
    return source;
  }

  /// @param limit how many different wrong passwords are checked for a user name from one address
  ///   within ten minutes, or 0 for no limit
  public void limitWrongPasswords(int limit) {
    checks.limitWrongPasswords(limit);
  }

  /// Whether this source accepted the client and the client's user no longer exists. May be called
  /// from any thread.
  @Override
  public boolean hasRemoved(Client client) {
    String username = client.username();
    PasswordFile now = file;
    return username != null
        && switch (client.grant().origin()) {
          case STORED_USER -> storedHash(username) == null;
          case FILE_USER -> now == null || now.passwordHash(username) == null;
          case ELSEWHERE -> false;
        };
  }

  /// Whether a login of this user would now be checked against this password.
  boolean hasPassword(String username, Credential.Password password) {
    Found user = find(username);
    return user != null && password.equals(user.grant.credential());
  }

  /// Checks a password against a hash, without the limits for logins. Blocks for tens of
  /// milliseconds.
  public boolean matches(String username, String password, String hash) {
    return passwords.matches(username, password, hash);
  }

  /// Replaces the password file.
  ///
  /// @param nowFollowed tests whether the listener with a given name queries further authentication
  ///   sources after this one
  public void change(@Nullable PasswordFile otherFile, Predicate<String> nowFollowed) {
    file = otherFile;
    followed = nowFollowed;
  }

  @Override
  public String name() {
    return name;
  }

  /// Sets when this source counts as configured although it has no users, so that its listeners
  /// refuse unknown credentials instead of ignoring them.
  ///
  /// @param condition is called on event loops, so it must not block
  public void checkWithoutUsers(BooleanSupplier condition) {
    checksWithoutUsers = condition;
  }

  @Override
  public boolean isConfigured() {
    return hasUsers() || checksWithoutUsers.getAsBoolean();
  }

  /// True if there is a password file, even an empty one, or if the store has users.
  public boolean hasUsers() {
    return file != null || stored != null && !stored.isEmpty();
  }

  /// The password hashes in the password file, sorted by user name.
  public Map<String, String> hashesInFile() {
    PasswordFile now = file;
    return now == null ? Map.of() : new TreeMap<>(now.hashes());
  }

  /// The user names in the password file, sorted.
  public Set<String> namesInFile() {
    PasswordFile now = file;
    return now == null ? Set.of() : new TreeSet<>(now.names());
  }

  @Override
  public void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
    if (username == null && password == null || !hasUsers()) {
      reply.accept(Answer.ABSTAIN);
      return;
    }
    Found user = username == null ? null : find(username);
    if (user == null && followed.test(client.listener())) {
      reply.accept(Answer.ABSTAIN);
      return;
    }
    String hash = user == null ? null : user.hash;
    Grant grant = user == null ? Grant.NONE : user.grant;
    Rehashing currentRehashing = rehashing;
    Reply wrappedReply =
        username == null || hash == null || !grant.ofStoredUser() || currentRehashing == null
            ? reply
            : reply.with(
                answer -> {
                  reply.accept(answer);
                  if (answer instanceof Answer.Accept) {
                    currentRehashing.onLogin(username, text(password), hash, algorithm);
                  }
                });
    check(client, username, password, hash, new Answer.Accept(username, grant), wrappedReply);
  }

  /// The password hash of a user, and where it is stored.
  record Found(String hash, Grant grant) {
    boolean hasVerifier() {
      return Passwords.isScram(hash);
    }

    @Override
    public String toString() {
      return "Found"; // keeps the hash out of logs
    }
  }

  /// @return null if the user does not exist
  @Nullable Found find(String username) {
    PasswordFile now = file;
    String inFile = now == null ? null : now.passwordHash(username);
    if (inFile != null) {
      return new Found(inFile, Grant.FILE_USER.dependingOn(new Credential.Password(inFile)));
    }
    Users.Password inStore = stored == null ? null : stored.password(username);
    return inStore == null
        ? null
        : new Found(
            inStore.hash(),
            Grant.STORED_USER.dependingOn(new Credential.Password(inStore.originalHash())));
  }

  private @Nullable String storedHash(String username) {
    return stored == null ? null : stored.passwordHash(username);
  }

  public boolean has(String username) {
    return find(username) != null;
  }

  private static String text(byte @Nullable [] password) {
    return password == null ? "" : new String(password, StandardCharsets.UTF_8);
  }

  /// Delays a refusal by the later authentication sources, so that it takes as long as checking a
  /// wrong password. This source passes unknown users to those sources immediately, so without the
  /// delay, a fast refusal would show attackers that the user does not exist.
  @Override
  public void onRefusedByOthers(
      Client client,
      @Nullable String username,
      byte @Nullable [] password,
      Answer refusal,
      Reply reply) {
    if (username == null || !hasUsers()) {
      reply.accept(refusal);
      return;
    }
    check(
        client,
        username,
        password,
        null,
        refusal,
        reply.with(answer -> reply.accept(isWrong(answer) ? refusal : answer)));
  }

  private static boolean isWrong(Answer answer) {
    return answer instanceof Answer.Refuse refuse
        && refuse.reason() == ReasonCode.BAD_USER_NAME_OR_PASSWORD;
  }

  /// @param hash the user's password hash, or null if the user does not exist
  /// @param ifRight the answer if the password is correct
  private void check(
      Client client,
      @Nullable String username,
      byte @Nullable [] password,
      @Nullable String hash,
      Answer ifRight,
      Reply reply) {
    String name = String.valueOf(username);
    String given = text(password);
    if (given.length() > Passwords.LENGTH_MAX || hash == null && name.length() > NAME_LENGTH_MAX) {
      reply.accept(wrong("the user name or password is too long"));
      return;
    }
    checks.check(client.network(), name, given, hash, ifRight, reply);
  }

  static Answer wrong(String reason) {
    return new Answer.Refuse(ReasonCode.BAD_USER_NAME_OR_PASSWORD, reason);
  }

  /// Enables logins with SCRAM.
  public void acceptScram(DecoySalts forUnknownUsers) {
    salts = forUnknownUsers;
  }

  /// Whether the user has a SCRAM verifier.
  public boolean hasVerifier(String username) {
    Found user = find(username);
    return user != null && user.hasVerifier();
  }

  @Override
  public @Nullable Exchange begin(String method, Client client) {
    DecoySalts now = salts;
    return now != null && method.equals(ScramExchange.METHOD) && hasUsers()
        ? new ScramExchange(this, now, client)
        : null;
  }

  /// Checks a SCRAM proof, subject to the limit on wrong passwords. See
  /// [PasswordChecks#checkProof].
  void checkProof(
      Client client, String name, String nonce, Supplier<Answer> check, Consumer<Answer> callback) {
    checks.checkProof(client.network(), name, nonce, check, callback);
  }

  /// Sets how new passwords are hashed.
  ///
  /// @param rehasher rehashes the passwords of stored users with this algorithm when they log in,
  ///   or null to keep their existing hashes
  public void hashWith(HashAlgorithm chosen, @Nullable Rehashing rehasher) {
    algorithm = chosen;
    rehashing = rehasher;
  }

  /// How new passwords are hashed.
  public HashAlgorithm algorithm() {
    return algorithm;
  }

  /// @param slowUsers the number of users whose hash is slow to check
  /// @param time the estimated time to check every user's password once
  public record Workload(int users, int slowUsers, Duration time) {}

  /// Estimates the work of checking all passwords. Scans every user.
  public Workload workload() {
    Set<String> names = new HashSet<>(namesInFile());
    if (stored != null) {
      names.addAll(stored.names());
    }
    int slow = 0;
    for (String username : names) {
      Found user = find(username);
      slow += user == null || Passwords.isQuick(user.hash) ? 0 : 1;
    }
    return new Workload(names.size(), slow, passwords.timeFor(names.size() - slow, slow));
  }
}
