package io.relais.connectors.directory;

import static io.relais.protocol.ReasonCode.BAD_USER_NAME_OR_PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.FairBudget;
import io.relais.broker.access.Grant;
import io.relais.broker.access.PasswordAttemptLimiter;
import io.relais.broker.access.Passwords;
import io.relais.broker.access.RememberedPasswords;
import io.relais.broker.access.Reply;
import io.relais.broker.access.Workers;
import io.relais.connectors.Remote;
import io.relais.connectors.directory.Directory.Finding;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Threads;
import java.io.IOException;
import java.text.Normalizer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks logins against a [Directory]. If there is no definite result within the timeout, the
/// client is refused.
///
/// A login waits for the server on one of this source's threads. If the server returns a hash, the
/// login moves on to the threads of [Passwords], so that hashing does not occupy a connection.
///
/// Owner: any thread. Limits: [#WAITING_MAX] waiting logins, divided fairly between client
/// addresses, and [#THREADS] threads with one connection each. The server's health check ([#probe])
/// has an additional thread and connection.
public final class DirectorySource implements AuthenticationSource, AutoCloseable {
  private static final int WAITING_MAX = 1_000;
  private static final int THREADS = 8;
  private static final int NAME_LENGTH_MAX = 1_024;
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

  private static final Pattern IGNORED = Pattern.compile("[\\p{Z}\\p{C}\\p{M}]");
  private static final Logger LOG = LoggerFactory.getLogger(DirectorySource.class);
  private static final Answer STOPPING =
      new Answer.Refuse(ReasonCode.SERVER_SHUTTING_DOWN, "the node is stopping");

  private final Directory directory;
  private final Passwords passwords;
  private final int wrongPasswordsMax;
  private final Links<Directory.Link> links;
  private final Workers workers;
  private final Thread prober;
  private final FairBudget waiting = new FairBudget(WAITING_MAX);
  private final PasswordAttemptLimiter guesses = new PasswordAttemptLimiter();
  private final RememberedPasswords remembered = new RememberedPasswords();
  private final Interval warnings = new Interval(Clock.SYSTEM, Duration.ofSeconds(10));
  private final AtomicBoolean needsProbe = new AtomicBoolean(true);
  private volatile @Nullable String problem;

  /// The most recently checked password hash. If a login is refused without a hash to check, for
  /// example for an unknown user, its password is checked against this hash and the result is
  /// ignored. So all refusals take equally long.
  private volatile Finding.@Nullable Stored decoy;

  private DirectorySource(Directory directory, Passwords passwords, int wrongPasswordsMax) {
    this.directory = directory;
    this.passwords = passwords;
    this.wrongPasswordsMax = wrongPasswordsMax;
    links = new Links<>(directory.remote(), directory::connect, Directory.Link::close);
    workers = new Workers("relais-directory-" + directory.name() + "-", THREADS);
    prober = Threads.light().name("relais-directory-probe").unstarted(this::probe);
  }

  /// Creates and starts the source, without waiting for the server.
  ///
  /// @param wrongPasswordsMax how many wrong passwords one address may try for a user name, or 0
  ///   for no limit. See [PasswordAttemptLimiter]
  public static DirectorySource start(
      Directory directory, Passwords passwords, int wrongPasswordsMax) {
    var source = new DirectorySource(directory, passwords, wrongPasswordsMax);
    source.prober.start();
    return source;
  }

  /// Checks the server's health at startup, after a login could not be checked, and for as long as
  /// the server fails. Only this check raises or clears the alarm. A failed login does not, because
  /// a client can make its own login fail.
  private void probe() {
    try {
      while (true) {
        if (needsProbe.getAndSet(false) || problem != null) {
          probeOnce();
        }
        Thread.sleep(PROBE_INTERVAL);
      }
    } catch (InterruptedException e) {
      LOG.debug("Stopped probing {}", directory.remote().url());
    }
  }

  private void probeOnce() {
    try {
      links.probe(
          link -> {
            link.probe();
            return true;
          });
      problem = null;
    } catch (IOException | RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        problem = onFailure(e);
      }
    }
  }

  @Override
  public String name() {
    return directory.name();
  }

  @Override
  public @Nullable String problem() {
    return problem;
  }

  @Override
  public void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
    if (username == null || !canBeName(username)) {
      reply.accept(Answer.ABSTAIN);
      return;
    }
    var login = new Login(client, username, password, reply);
    if (!waiting.take(login.address, 1)) {
      reply.accept(Answer.NO_ROOM);
      return;
    }
    // register the callback before the query starts, so that it never runs on this event loop
    login.await();
    if (!workers.execute(login.address, login::queryServer)) {
      waiting.giveBack(login.address, 1);
      login.next.complete(() -> reply.accept(STOPPING));
    }
  }

  private static boolean canBeName(String username) {
    return !username.isEmpty() && username.length() <= NAME_LENGTH_MAX;
  }

  /// Makes an unknown user indistinguishable from a wrong password: the refusal takes just as long,
  /// and counts towards the limit of wrong passwords.
  @Override
  public void onRefusedByOthers(
      Client client,
      @Nullable String username,
      byte @Nullable [] password,
      Answer refusal,
      Reply reply) {
    if (username == null || !canBeName(username)) {
      reply.accept(refusal);
      return;
    }
    var login = new Login(client, username, password, reply);
    login.hashThenRespond(() -> login.beginGuess() ? login.afterDecoy(refusal) : tooManyGuesses());
  }

  private Answer tooManyGuesses() {
    return new Answer.Refuse(
        ReasonCode.CONNECTION_RATE_EXCEEDED,
        "more than %d wrong passwords for this user name from this address"
            .formatted(wrongPasswordsMax));
  }

  private String onFailure(Throwable failure) {
    Remote remote = directory.remote();
    String reason =
        failure instanceof TimeoutException
            ? "%s did not respond within %d ms".formatted(remote.url(), remote.timeoutMillis())
            : String.valueOf(remote.failure(failure).getMessage());
    warn("Relais cannot check logins with authentication.{}, and refuses them: {}", reason);
    return reason;
  }

  /// @param format a log format with placeholders for the name of the source and for the reason
  private void warn(String format, String reason) {
    if (warnings.tryStart()) {
      LOG.warn(format, name(), reason);
    }
  }

  @Override
  public void close() {
    prober.interrupt();
    workers.close();
    links.close();
  }

  /// One login attempt.
  ///
  /// Owner: one thread at a time. Only the timeout runs concurrently: it completes `next`, and
  /// touches nothing else.
  private final class Login {
    private final String address;
    private final String clientId;
    private final String username;
    private final String password;
    private final Reply reply;

    /// The step to run after the server has responded. It does not run if the timeout expires
    /// first.
    private final CompletableFuture<Runnable> next = new CompletableFuture<>();

    private long userDigest;
    private long passwordDigest;
    private boolean isGuessing;

    Login(Client client, String username, byte @Nullable [] password, Reply reply) {
      this.address = client.network();
      this.clientId = client.clientId();
      this.username = username;
      this.password = password == null ? "" : usable(password);
      this.reply = reply;
    }

    /// Returns the password as a string, or an empty string if it cannot be valid. A zero byte
    /// makes it invalid, because some servers truncate a password there.
    private static String usable(byte[] password) {
      String text = new String(password, UTF_8);
      boolean isUsable =
          text.length() <= Passwords.LENGTH_MAX
              && text.indexOf(0) < 0
              && Arrays.equals(text.getBytes(UTF_8), password);
      return isUsable ? text : "";
    }

    void await() {
      var unused =
          next.orTimeout(directory.remote().timeoutMillis(), MILLISECONDS)
              .whenComplete(
                  (step, failure) -> {
                    if (step != null) {
                      step.run();
                    } else {
                      needsProbe.set(true);
                      reply.accept(
                          new Answer.Refuse(ReasonCode.SERVER_UNAVAILABLE, onFailure(failure)));
                    }
                  });
    }

    /// Queries the server. Runs on a thread that may block.
    void queryServer() {
      boolean isAnswered = false;
      try {
        isAnswered = !next.isDone() && next.complete(find());
      } catch (IOException | RuntimeException e) {
        next.completeExceptionally(e);
      } finally {
        waiting.giveBack(address, 1);
        if (!isAnswered) {
          endGuess(false);
        }
      }
    }

    private Runnable find() throws IOException {
      if (!reply.isWanted()) {
        return () -> respond(Answer.LEFT);
      }
      if (!beginGuess()) {
        return () -> respond(tooManyGuesses());
      }
      Finding found =
          links.runQuery(link -> link.ask(username, clientId, password), () -> !next.isDone());
      if (found instanceof Finding.Wrong) {
        // count the wrong password now, so that a client cannot get a free guess by disconnecting
        // early
        endGuess(true);
      }
      return switch (found) {
        case Finding.Unknown unused -> () -> respond(Answer.ABSTAIN);
        case Finding.Right right -> () -> respond(accepted(right.groups()));
        case Finding.Wrong wrong ->
            () ->
                hashThenRespond(
                    () -> afterDecoy(new Answer.Refuse(BAD_USER_NAME_OR_PASSWORD, wrong.why())));
        case Finding.Stored stored -> () -> hashThenRespond(() -> compare(stored));
      };
    }

    /// Registers a password attempt with the limiter. The caller checks the password even if the
    /// limiter remembers it as wrong, because it may have become valid in the directory.
    ///
    /// @return false if there were too many wrong passwords
    boolean beginGuess() {
      if (wrongPasswordsMax == 0) {
        return true;
      }
      userDigest = guesses.digest(normalizeName(username), address);
      passwordDigest = guesses.digest(password);
      long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
      PasswordAttemptLimiter.Verdict verdict =
          guesses.begin(userDigest, address, passwordDigest, wrongPasswordsMax, nowMillis);
      isGuessing = verdict == PasswordAttemptLimiter.Verdict.CHECK;
      return verdict != PasswordAttemptLimiter.Verdict.TOO_MANY;
    }

    /// Normalizes a user name, so that all its spellings count toward the same limit on wrong
    /// passwords. The directory server may treat these spellings as one user.
    private static String normalizeName(String name) {
      String lower = Normalizer.normalize(name, Normalizer.Form.NFKD).toLowerCase(Locale.ROOT);
      return IGNORED.matcher(lower).replaceAll("");
    }

    void hashThenRespond(Supplier<Answer> check) {
      if (!passwords.execute(
          address, () -> respond(reply.isWanted() ? check.get() : Answer.LEFT))) {
        respond(STOPPING);
      }
    }

    /// Accepts the login, or refuses it if the group list is unusable. Without its groups, a client
    /// would escape the deny rules for those groups.
    private Answer accepted(List<String> groups) {
      try {
        return new Answer.Accept(username, Grant.NONE.withGroups(groups));
      } catch (IllegalArgumentException e) {
        return unusable(
            "the group list of '%s' cannot be used: %s"
                .formatted(Remote.oneLine(username), e.getMessage()));
      }
    }

    private Answer unusable(String reason) {
      warn("Relais refused a user from authentication.{}: {}", reason);
      return new Answer.Refuse(ReasonCode.SERVER_UNAVAILABLE, reason);
    }

    private Answer compare(Finding.Stored stored) {
      try {
        boolean isRight = isRight(stored);
        decoy = stored;
        return isRight
            ? accepted(stored.groups())
            : new Answer.Refuse(BAD_USER_NAME_OR_PASSWORD, "wrong password");
      } catch (IllegalArgumentException e) {
        return unusable(
            "the password hash of '%s' %s".formatted(Remote.oneLine(username), e.getMessage()));
      }
    }

    /// Checks the password against the stored hash. Even a password that is cached as correct first
    /// waits in the hashing queue. If correct passwords got a faster response, an attacker could
    /// treat any slow response as a wrong guess, and disconnect before that guess is counted.
    private boolean isRight(Finding.Stored stored) {
      String saltAndHash = stored.salt().length() + ":" + stored.salt() + stored.hash();
      if (remembered.has(username, saltAndHash, password)) {
        return true;
      }
      boolean isRight = matches(stored) && !password.isEmpty();
      if (isRight) {
        remembered.add(username, saltAndHash, password);
      }
      return isRight;
    }

    /// Spends the time of a password check by checking against another user's hash, and then
    /// returns the refusal. A quick refusal would reveal that the user does not exist.
    Answer afterDecoy(Answer refusal) {
      Finding.Stored other = decoy;
      if (other != null) {
        var unused = matches(other);
      }
      return refusal;
    }

    private boolean matches(Finding.Stored stored) {
      return stored.format().matches(password, stored.hash(), stored.salt(), passwords);
    }

    private void respond(Answer answer) {
      endGuess(
          answer instanceof Answer.Refuse refuse && refuse.reason() == BAD_USER_NAME_OR_PASSWORD);
      reply.accept(answer);
    }

    private void endGuess(boolean wasWrong) {
      if (isGuessing) {
        isGuessing = false;
        guesses.checked(userDigest, address, passwordDigest, !wasWrong);
      }
    }
  }
}
