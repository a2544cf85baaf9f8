package io.relais.admin.endpoints;

import io.relais.admin.monitor.Sums;
import io.relais.api.AuthenticationSource;
import io.relais.api.GeneratedUsers;
import io.relais.api.GeneratedUsers.GeneratedUser;
import io.relais.api.ImportedUser;
import io.relais.api.Items;
import io.relais.api.LoginTime;
import io.relais.api.Role;
import io.relais.api.User;
import io.relais.api.UserChange;
import io.relais.api.UsersImported;
import io.relais.api.UsersImported.Refusal;
import io.relais.api.UsersToGenerate;
import io.relais.broker.access.Authentication;
import io.relais.broker.access.BuiltInUsers;
import io.relais.broker.access.GeneratedPassword;
import io.relais.broker.access.Groups;
import io.relais.broker.access.Passwords;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.FieldCheck;
import io.relais.cluster.Store;
import io.relais.formats.SavedText;
import io.relais.node.authentication.CredentialChecks;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.tenant.TenantMembers;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The endpoints for MQTT users with passwords.
public final class UserEndpoints {
  private static final String NO_VERIFIERS = "SCRAM cannot be used: " + Store.NOT_FINALIZED;

  private final Administration broker;
  private final BuiltInUsers users;
  private final AuditLog audit;
  private final TenantMembers members;
  private final RunningConfiguration running;

  public UserEndpoints(
      Administration broker,
      BuiltInUsers users,
      AuditLog audit,
      TenantMembers members,
      RunningConfiguration running) {
    this.members = members;
    this.running = running;
    this.broker = broker;
    this.users = users;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/authentication", Role.OPERATOR, "List authentication sources")
        .givesPageOf(AuthenticationSource.class)
        .of(NodeScope.summed(AuthenticationSource.class, AuthenticationSource::name, Sums::of))
        .handler(
            call ->
                new Items<>(
                    broker.access().authentication().stream().map(UserEndpoints::toApi).toList(),
                    null));
    operations
        .get("/api/v1/users", Role.OPERATOR, "List MQTT users")
        .query("filter", String.class, "Only user names that contain this text, ignoring case")
        .query("group", String.class, "Only members of this group")
        .givesPageOf(User.class)
        .handler(this::users);
    operations
        .get("/api/v1/users/{username}", Role.OPERATOR, "Show an MQTT user")
        .gives(User.class)
        .versioned(this::userState)
        .handler(this::showUser);
    operations
        .post("/api/v1/users", Role.ADMINISTRATOR, "Add a user")
        .takes(UserChange.class)
        .gives(User.class)
        .creates()
        .editsEntries("users")
        .handler(this::createUser);
    operations
        .get(
            "/api/v1/users/login-time",
            Role.OPERATOR,
            "Estimate how long this node needs to check all passwords once")
        .gives(LoginTime.class)
        .handler(this::loginTime);
    operations
        .post("/api/v1/users/generate", Role.ADMINISTRATOR, "Add users with generated passwords")
        .query(TenantMembers.ALLOW_ORPHANS, boolean.class, TenantMembers.ALLOW_ORPHANS_MEANING)
        .takes(UsersToGenerate.class)
        .gives(GeneratedUsers.class)
        .editsEntries("users")
        .handler(this::generate);
    operations
        .post("/api/v1/users/import", Role.ADMINISTRATOR, "Add users from a file")
        .query("format", String.class, "csv, json or mosquitto; required")
        .requires("format")
        .query(
            "encoding",
            String.class,
            "The encoding of a file without a byte order mark, like `windows-1252`; default: UTF-8")
        .query(
            "usernameColumn",
            String.class,
            "In CSV, the column of the user names; default: `username`")
        .query(
            "passwordColumn",
            String.class,
            "In CSV, the column of the passwords; default: `password`")
        .query("groupsColumn", String.class, "In CSV, the column of the groups; default: `groups`")
        .query("replace", boolean.class, "Replace existing users")
        .query("dryRun", boolean.class, "Only report what would happen")
        .query("scram", boolean.class, "Store passwords that are not hashed yet as SCRAM verifiers")
        .query(TenantMembers.ALLOW_ORPHANS, boolean.class, TenantMembers.ALLOW_ORPHANS_MEANING)
        .takesText(ImportedUser[].class, "text/csv", "text/plain")
        .gives(UsersImported.class)
        .editsEntries("users")
        .handler(this::importUsers);
    operations
        .post(
            "/api/v1/users/copy-to-store",
            Role.ADMINISTRATOR,
            "Copy the users from the password file to the store")
        .gives(UsersImported.class)
        .editsEntries("users")
        .handler(this::copyToStore);
    operations
        .put(
            "/api/v1/users/{username}",
            Role.ADMINISTRATOR,
            "Change the password or groups of a user")
        .query(TenantMembers.ALLOW_ORPHANS, boolean.class, TenantMembers.ALLOW_ORPHANS_MEANING)
        .takes(UserChange.class)
        .editsEntry("users", "username")
        .versioned(this::userState)
        .does(this::changeUser);
    operations
        .delete("/api/v1/users/{username}", Role.ADMINISTRATOR, "Remove a user")
        .editsEntry("users", "username")
        .versioned(this::userState)
        .does(this::dropUser);
  }

  private Items<User> users(Call call) {
    Set<String> inFile = users.namesInFile();
    var names = new TreeSet<String>(broker.store().users().names());
    names.addAll(inFile);
    names.removeIf(call.substringFilter("filter").negate());
    String group = call.query("group");
    return Pages.of(
        names,
        call,
        name -> {
          User user = inFile.contains(name) ? userInFile(name) : user(name);
          return group == null || user.groups().contains(group) ? user : null;
        });
  }

  private User userInFile(String username) {
    return new User(username, "file", List.of(), users.hasVerifier(username));
  }

  private User showUser(Call call) {
    String username = call.path("username");
    if (!users.has(username)) {
      throw noUser(username);
    }
    return users.namesInFile().contains(username) ? userInFile(username) : user(username);
  }

  /// The hash has a salt that callers do not know, so the version does not reveal the password.
  private @Nullable List<Object> userState(Call call) {
    String username = call.path("username");
    String hash = broker.store().users().passwordHash(username);
    return hash == null ? null : List.of(hash, broker.store().users().groups(username));
  }

  private LoginTime loginTime(Call call) {
    BuiltInUsers.Workload work = users.workload();
    return new LoginTime(
        work.users(), work.slowUsers(), Math.ceilDiv(work.time().toMillis(), 1_000));
  }

  private User user(String username) {
    return new User(
        username, "store", broker.store().users().groups(username), hasVerifier(username));
  }

  /// Whether the store has a SCRAM verifier for the user.
  private boolean hasVerifier(String username) {
    String hash = broker.store().users().passwordHash(username);
    return hash != null && Passwords.isScram(hash);
  }

  private void requireNotInFile(String username) {
    if (users.namesInFile().contains(username)) {
      throw ApiException.conflict(
          "The user '%s' is in the password file; change it there with 'relais passwd', or see 'relais ctl users copy-to-store'"
              .formatted(username));
    }
  }

  /// @return the groups in their original order, without duplicates
  private static @Nullable List<String> groups(@Nullable List<String> given, FieldCheck check) {
    if (given == null) {
      return null;
    }
    String problem = Groups.problem(given);
    check.none("groups", problem);
    return problem == null ? given.stream().distinct().toList() : List.of();
  }

  private User createUser(Call call) {
    UserChange given = call.body(UserChange.class);
    var check = new FieldCheck();
    String username = check.name("username", given.username());
    String password = check.password("password", given.password());
    List<String> groups = groups(given.groups(), check);
    check.throwIfAny();
    requireNotInFile(username);
    String hash = hash(password, Boolean.TRUE.equals(given.scram()));
    if (BrokerAnswers.found(
        broker.submit(
            new Command.PutUser(username, hash, groups == null ? List.of() : groups, true)))) {
      throw ApiException.conflict("The user '" + username + "' already exists");
    }
    call.noteEdited(List.of(username));
    User created = user(username);
    audit.note(call, null, created);
    return created;
  }

  private void changeUser(Call call) {
    String username = call.path("username");
    UserChange given = call.body(UserChange.class);
    var check = new FieldCheck();
    check.require(
        given.username() == null || given.username().equals(username),
        "username",
        "differs from the name in the path; users cannot be renamed");
    check.require(
        given.scram() == null || given.password() != null,
        "scram",
        "needs the password too, because Relais cannot convert a hash");
    List<String> groups = groups(given.groups(), check);
    String password =
        given.password() == null && groups != null
            ? null
            : check.password("password", given.password());
    check.throwIfAny();
    requireNotInFile(username);
    User before = user(username);
    boolean scram = Objects.requireNonNullElse(given.scram(), before.scram());
    String hash = password == null ? null : hash(password, scram);
    String sameAs = currentHashOf(username, password);
    if (groups != null && users.has(username)) {
      TenantMembers.GroupChanges tenants = groupChanges(call);
      new FieldCheck().none("groups", tenants.problem(username, groups)).throwIfAny();
      tenants.recordIfOrphaned(username);
    }
    boolean isRehashed =
        sameAs != null
            && BrokerAnswers.found(
                broker.submit(new Command.ChangeUser(username, sameAs, hash, groups)));
    if (!isRehashed
        && !BrokerAnswers.found(
            broker.submit(new Command.ChangeUser(username, null, hash, groups)))) {
      throw noUser(username);
    }
    User after = user(username);
    audit.note(call, before, password == null ? after : AuditLog.withNewPassword(after));
  }

  /// Returns the user's stored hash if the user already has this password, and null otherwise. A
  /// change that names this hash only rehashes the password, so the user's clients stay connected.
  private @Nullable String currentHashOf(String username, @Nullable String password) {
    String hash = broker.store().users().passwordHash(username);
    return password != null && hash != null && users.matches(username, password, hash)
        ? hash
        : null;
  }

  private TenantMembers.GroupChanges groupChanges(Call call) {
    return members.groupChanges(
        running.configuration(),
        call.flag(TenantMembers.ALLOW_ORPHANS) || running.setsTenantsOnlyEverywhere());
  }

  private String hash(String password, boolean scram) {
    if (scram && !allowsVerifiers()) {
      throw ApiException.conflict(NO_VERIFIERS);
    }
    return scram ? Passwords.hash(password, true) : users.algorithm().hash(password);
  }

  /// Whether the cluster has been upgraded to a format that allows storing SCRAM verifiers. Before
  /// that, it may contain older nodes that cannot check a verifier, and so would reject the user's
  /// login.
  private boolean allowsVerifiers() {
    return broker.store().format() >= ClusterFormats.SECOND;
  }

  private static ApiException noUser(String username) {
    return ApiException.notFound("There is no user '" + username + "'");
  }

  private void dropUser(Call call) {
    String username = call.path("username");
    requireNotInFile(username);
    User before = user(username);
    if (users.has(username)) {
      BrokerAnswers.found(broker.submit(CredentialChecks.recording()));
    }
    if (!BrokerAnswers.found(broker.submit(new Command.DropUser(username)))) {
      throw noUser(username);
    }
    audit.note(call, before, null);
  }

  private static AuthenticationSource toApi(Authentication.SourceCounts source) {
    return new AuthenticationSource(
        source.name(), source.configured(), source.accepted(), source.refused());
  }

  // ---- import

  /// The maximum number of plaintext passwords in an import, because hashing is slow.
  private static final int PLAINTEXT_PASSWORDS_MAX = 1_000;

  private static final int AUDITED_NAMES_MAX = 100;
  private static final int PREVIEW_ROWS_MAX = 5;

  /// The result of an import.
  private static final class Report {
    final List<String> added = new ArrayList<>();
    final List<String> replaced = new ArrayList<>();
    final List<Refusal> refusals = new ArrayList<>();
    final List<UsersImported.Row> firstRows = new ArrayList<>();

    void accept(UserFile.Line line, String username, boolean isNew) {
      (isNew ? added : replaced).add(username);
      if (firstRows.size() < PREVIEW_ROWS_MAX) {
        firstRows.add(new UsersImported.Row(line.line(), username, line.user().groups(), !isNew));
      }
    }

    void refuse(UserFile.Line line, String reason) {
      refusals.add(new Refusal(line.line(), line.user().username(), reason));
    }

    UsersImported toApi(boolean dryRun) {
      refusals.sort(Comparator.comparingInt(Refusal::line));
      return new UsersImported(
          dryRun,
          added.size(),
          replaced.size(),
          refusals.size(),
          List.copyOf(refusals),
          dryRun ? firstRows : null);
    }
  }

  private UsersImported importUsers(Call call) {
    UserFile.Format format = format(call.query("format"));
    boolean replace = call.flag("replace");
    boolean dryRun = call.flag("dryRun");
    UserFile.Columns usual = UserFile.Columns.DEFAULT;
    var columns =
        new UserFile.Columns(
            Objects.requireNonNullElse(call.query("usernameColumn"), usual.username()),
            Objects.requireNonNullElse(call.query("passwordColumn"), usual.password()),
            Objects.requireNonNullElse(call.query("groupsColumn"), usual.groups()));
    List<UserFile.Line> lines = UserFile.read(call.bytes(), format, encoding(call), columns);
    long toHash = lines.stream().filter(line -> line.user().password() != null).count();
    if (toHash > PLAINTEXT_PASSWORDS_MAX) {
      throw ApiException.invalid(
          "body",
          "has %d passwords that must be hashed, but the limit is %d; import it in parts"
              .formatted(toHash, PLAINTEXT_PASSWORDS_MAX));
    }
    return audited(
        call,
        importLines(call, lines, users.namesInFile(), replace, dryRun, call.flag("scram")),
        dryRun);
  }

  /// Copies the users of the password file to the store. The file takes precedence while it is
  /// configured, so its passwords replace the stored passwords.
  private UsersImported copyToStore(Call call) {
    List<UserFile.Line> lines = new ArrayList<>();
    users
        .hashesInFile()
        .forEach(
            (name, hash) ->
                lines.add(
                    new UserFile.Line(
                        lines.size() + 1, new ImportedUser(name, null, hash, null), null)));
    if (lines.isEmpty()) {
      throw ApiException.conflict(
          "This node has no users in a password file. To add users from another file, import it");
    }
    return audited(call, importLines(call, lines, Set.of(), true, false, false), false);
  }

  private GeneratedUsers generate(Call call) {
    UsersToGenerate given = call.body(UsersToGenerate.class);
    List<String> names = Objects.requireNonNullElse(given.usernames(), List.of());
    var check = new FieldCheck();
    check.require(
        !names.isEmpty() && names.size() <= UserFile.USERS_MAX,
        "usernames",
        "has %d names, but needs 1 to %d".formatted(names.size(), UserFile.USERS_MAX));
    List<String> groups = groups(given.groups(), check);
    check.throwIfAny();
    List<GeneratedUser> generated = new ArrayList<>();
    List<UserFile.Line> lines = new ArrayList<>();
    for (String name : names) {
      GeneratedPassword next = GeneratedPassword.next();
      generated.add(new GeneratedUser(name, next.password()));
      lines.add(
          new UserFile.Line(
              generated.size(), new ImportedUser(name, null, next.hash(), groups), null));
    }
    boolean replace = Boolean.TRUE.equals(given.replace());
    List<Refusal> refusals =
        audited(call, importLines(call, lines, users.namesInFile(), replace, false, false), false)
            .refusals();
    refusals.reversed().forEach(refusal -> generated.remove(refusal.line() - 1));
    return new GeneratedUsers(generated, refusals);
  }

  private UsersImported audited(Call call, Report report, boolean dryRun) {
    List<String> changed = new ArrayList<>(report.added);
    changed.addAll(report.replaced);
    call.noteEdited(changed);
    if (!dryRun) {
      audit.note(
          call,
          null,
          Map.of(
              "added", report.added.size(),
              "replaced", report.replaced.size(),
              "refused", report.refusals.size(),
              "users", changed.stream().limit(AUDITED_NAMES_MAX).toList()));
    }
    return report.toApi(dryRun);
  }

  private static Charset encoding(Call call) {
    try {
      return SavedText.encoding(call.query("encoding"));
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid("encoding", String.valueOf(e.getMessage()));
    }
  }

  private static UserFile.Format format(@Nullable String requested) {
    for (UserFile.Format format : UserFile.Format.values()) {
      if (format.label().equals(requested)) {
        return format;
      }
    }
    throw ApiException.invalid(
        "format",
        requested == null
            ? "is missing; use csv, json or mosquitto"
            : "is '" + requested + "', but must be csv, json or mosquitto");
  }

  /// A user whose command has been submitted to the store.
  private record Sent(
      UserFile.Line line, String username, boolean isNew, CompletableFuture<Outcome> answer) {}

  private Report importLines(
      Call call,
      List<UserFile.Line> lines,
      Set<String> inFile,
      boolean replace,
      boolean dryRun,
      boolean scram) {
    var report = new Report();
    TenantMembers.GroupChanges tenants = groupChanges(call);
    Map<String, Integer> seen = new HashMap<>();
    // submit all users before waiting for any result, so that their writes share a few disk syncs
    List<Sent> sent = new ArrayList<>();
    for (UserFile.Line line : lines) {
      ImportedUser user = line.user();
      String username = user.username();
      String problem = problem(line, user);
      if (username == null || problem != null) {
        report.refuse(line, String.valueOf(problem));
        continue;
      }
      Integer before = seen.putIfAbsent(username, line.line());
      boolean isNew = broker.store().users().passwordHash(username) == null;
      String orphaned =
          isNew || user.groups() == null ? null : tenants.problem(username, user.groups());
      if (before != null) {
        report.refuse(line, "is the same user as in line " + before);
      } else if (inFile.contains(username)) {
        report.refuse(
            line, "is in the password file; change the user there, or copy that file to the store");
      } else if (!isNew && !replace) {
        report.refuse(line, "already exists; to replace it, use the 'replace' option");
      } else if (!allowsVerifiers()
          && (user.passwordHash() == null ? scram : Passwords.isScram(user.passwordHash()))) {
        report.refuse(line, NO_VERIFIERS);
      } else if (orphaned != null) {
        report.refuse(line, orphaned);
      } else if (dryRun) {
        report.accept(line, username, isNew);
      } else {
        tenants.recordIfOrphaned(username);
        sent.add(new Sent(line, username, isNew, submit(username, user, isNew, scram)));
      }
    }
    for (Sent submission : sent) {
      try {
        if (BrokerAnswers.found(submission.answer) == submission.isNew) {
          report.refuse(submission.line, "was changed by somebody else at the same time");
        } else {
          report.accept(submission.line, submission.username, submission.isNew);
        }
      } catch (ApiException e) {
        // a store error; earlier lines are already stored, so still return the report
        report.refuse(submission.line, "could not be stored: " + e.getMessage());
      }
    }
    return report;
  }

  private CompletableFuture<Outcome> submit(
      String username, ImportedUser user, boolean isNew, boolean scram) {
    String sameAs = currentHashOf(username, user.password());
    String hash =
        user.password() == null
            ? String.valueOf(user.passwordHash())
            : hash(user.password(), scram || hasVerifier(username));
    List<String> groups = user.groups() == null ? null : user.groups().stream().distinct().toList();
    return broker.submit(
        isNew
            ? new Command.PutUser(username, hash, groups == null ? List.of() : groups, true)
            : new Command.ChangeUser(username, sameAs, hash, groups));
  }

  /// Returns the reason why a line is refused, or null if the line is valid.
  private static @Nullable String problem(UserFile.Line line, ImportedUser user) {
    if (line.problem() != null) {
      return line.problem();
    }
    var check = new FieldCheck();
    check.name("username", user.username());
    if (user.passwordHash() == null) {
      check.password("password", user.password());
    } else {
      check.require(
          user.password() == null,
          "password",
          "is set together with passwordHash; use only one of them");
      check.none("hash", Passwords.problemWithHash(user.passwordHash()));
    }
    groups(user.groups(), check);
    return check.first();
  }
}
