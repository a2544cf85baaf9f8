package io.relais.admin.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.admin.account.Accounts;
import io.relais.admin.account.KeyCreators;
import io.relais.admin.account.Scopes;
import io.relais.admin.account.Tokens;
import io.relais.admin.monitor.Sums;
import io.relais.api.Account;
import io.relais.api.AuditEntry;
import io.relais.api.Items;
import io.relais.api.Key;
import io.relais.api.Role;
import io.relais.api.Rule;
import io.relais.api.RulesTried;
import io.relais.broker.access.IneffectiveRules;
import io.relais.broker.access.Rules;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.AccessRules;
import io.relais.broker.control.FieldCheck;
import io.relais.node.config.Configuration;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.tenant.MissingListeners;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The endpoints for accounts, API keys, access rules and the audit log.
public final class AccessEndpoints {
  private static final int WARNINGS_MAX = 4;
  private static final int NAMED_KEYS_MAX = 100;
  private static final String REVOKE = "revokeKeys";
  private static final String REVOKE_DESCRIPTION =
      "Also remove all API keys that it created, directly or through other keys";

  private final Semaphore trialPermit = new Semaphore(1, true);
  private final Administration broker;
  private final Accounts accounts;
  private final Tokens tokens;
  private final Scopes scopes;
  private final AccessRules rules;
  private final RunningConfiguration running;
  private final AuditLog audit;

  public AccessEndpoints(
      Administration broker,
      Accounts accounts,
      Tokens tokens,
      Scopes scopes,
      AccessRules rules,
      RunningConfiguration running,
      AuditLog audit) {
    this.broker = broker;
    this.accounts = accounts;
    this.tokens = tokens;
    this.scopes = scopes;
    this.rules = rules;
    this.running = running;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/accounts", Role.ADMINISTRATOR, "List dashboard and API accounts")
        .givesPageOf(Account.class)
        .handler(this::accounts);
    operations
        .post("/api/v1/accounts", Role.ADMINISTRATOR, "Create an account")
        .takes(Account.class)
        .gives(Account.class)
        .creates()
        .requiresUnscopedKey()
        .handler(this::createAccount);
    operations
        .get("/api/v1/accounts/{username}", Role.ADMINISTRATOR, "Show an account")
        .gives(Account.class)
        .versioned(this::accountState)
        .handler(this::showAccount);
    operations
        .put(
            "/api/v1/accounts/{username}",
            Role.ADMINISTRATOR,
            "Change the role or password of an account")
        .query(REVOKE, boolean.class, REVOKE_DESCRIPTION)
        .takes(Account.class)
        .requiresUnscopedKey()
        .editsEntries("api-keys") // this endpoint can revoke the account's API keys
        .versioned(this::accountState)
        .does(this::changeAccount);
    operations
        .delete("/api/v1/accounts/{username}", Role.ADMINISTRATOR, "Remove an account")
        .query(REVOKE, boolean.class, REVOKE_DESCRIPTION)
        .requiresUnscopedKey()
        .editsEntries("api-keys") // this endpoint can revoke the account's API keys
        .versioned(this::accountState)
        .does(this::dropAccount);
    operations
        .get("/api/v1/keys", Role.ADMINISTRATOR, "List API keys")
        .query(
            "createdBy",
            String.class,
            "Only API keys created by key:ID or account:NAME, directly or through other keys")
        .givesPageOf(Key.class)
        .handler(this::keys);
    operations
        .post(
            "/api/v1/keys",
            Role.ADMINISTRATOR,
            "Create an API key; only this response contains the key")
        .takes(Key.class)
        .gives(Key.class)
        .creates()
        .handler(this::makeKey);
    operations
        .delete("/api/v1/keys/{id}", Role.ADMINISTRATOR, "Remove an API key")
        .query(REVOKE, boolean.class, REVOKE_DESCRIPTION)
        .editsEntries("api-keys")
        .does(this::dropKey);
    operations
        .get(
            "/api/v1/authorization/rules",
            Role.OPERATOR,
            "List the access rules for publishing and subscribing")
        .givesArrayOf(Rule.class)
        .versioned(this::rulesState)
        .handler(this::listRules);
    operations
        .put("/api/v1/authorization/rules", Role.ADMINISTRATOR, "Replace all access rules")
        .takes(Rule[].class)
        .editsList("access-rules")
        .versioned(this::rulesState)
        .does(this::setRules);
    operations
        .post(
            "/api/v1/authorization/rules/copy-to-store",
            Role.ADMINISTRATOR,
            "Copy the access rules from the configuration to the store")
        .givesArrayOf(Rule.class)
        .editsList("access-rules")
        .handler(this::copyRules);
    operations
        .post(
            "/api/v1/authorization/rules/try",
            Role.OPERATOR,
            "Test how proposed access rules would affect current clients")
        .takes(Rule[].class)
        .readOnly()
        .gives(RulesTried.class)
        .of(NodeScope.merged(RulesTried.class, Sums::ofTrials))
        .handler(
            call -> tryRules(Arrays.asList(call.body(Rule[].class)), call.query("node") == null));
    operations
        .get(
            "/api/v1/audit",
            Role.ADMINISTRATOR,
            "List sign-ins and changes that were made through the API, newest first")
        .query("filter", String.class, "Only entries that contain this text, ignoring case")
        .givesPageOf(AuditEntry.class)
        .handler(this::auditEntries);
  }

  private Items<AuditEntry> auditEntries(Call call) {
    Predicate<String> containsText = call.substringFilter("filter");
    return Pages.of(
        audit.newestFirst(),
        call,
        id -> {
          AuditEntry entry = audit.get(id);
          return entry != null && searchedTexts(entry).anyMatch(containsText) ? entry : null;
        });
  }

  private static Stream<String> searchedTexts(AuditEntry entry) {
    String action =
        URLDecoder.decode(
            entry.action().replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
    return Stream.<@Nullable Object>of(
            entry.who(), entry.address(), action, entry.before(), entry.after())
        .filter(Objects::nonNull)
        .map(String::valueOf);
  }

  // ---- accounts

  private @Nullable Account account(String username) {
    Accounts.Stored stored = accounts.get(username);
    return stored == null ? null : new Account(username, stored.role(), null, stored.createdAt());
  }

  private Accounts.@Nullable Stored accountState(Call call) {
    return accounts.get(call.path("username"));
  }

  private Account showAccount(Call call) {
    Accounts.Stored stored = existing(call.path("username"));
    return new Account(call.path("username"), stored.role(), null, stored.createdAt());
  }

  private Items<Account> accounts(Call call) {
    return Pages.of(accounts.names(), call, this::account);
  }

  private Account createAccount(Call call) {
    Account given = call.body(Account.class);
    var check = new FieldCheck();
    String username = check.name("username", given.username());
    String password = check.password("password", given.password());
    Role role = check.present("role", given.role(), Role.VIEWER);
    check.throwIfAny();
    Instant now = Instant.now();
    if (!accounts.create(username, role, password, now)) {
      throw ApiException.conflict("The account '" + username + "' already exists");
    }
    var created = new Account(username, role, null, now);
    audit.note(call, null, created);
    return created;
  }

  private Accounts.Stored existing(String username) {
    Accounts.Stored stored = accounts.get(username);
    if (stored == null) {
      throw ApiException.notFound("There is no account '" + username + "'");
    }
    return stored;
  }

  private void changeAccount(Call call) {
    String username = call.path("username");
    Account given = call.body(Account.class);
    Accounts.Stored stored = existing(username);
    var check = new FieldCheck();
    check.require(
        given.username() == null || given.username().equals(username),
        "username",
        "differs from the name in the path; accounts cannot be renamed");
    String password =
        given.password() == null ? null : check.password("password", given.password());
    Role role = given.role() == null ? stored.role() : given.role();
    check.require(
        role == Role.ADMINISTRATOR || !accounts.isLastAdministrator(username),
        "role",
        "is the last administrator");
    check.throwIfAny();
    Account before = account(username);
    boolean revokes = call.flag(REVOKE);
    accounts.change(username, stored, role, password);
    if (password != null) {
      tokens.closeOthers(username, call.caller().tokenId());
    }
    var after = new Account(username, role, null, stored.createdAt());
    audit.note(call, before, password == null ? after : AuditLog.withNewPassword(after));
    if (revokes || !role.includes(stored.role())) {
      revokeOrReportKeys(KeyCreators.ACCOUNT + username, revokes, call);
    }
  }

  private void dropAccount(Call call) {
    String username = call.path("username");
    existing(username);
    if (accounts.isLastAdministrator(username)) {
      throw ApiException.conflict("This is the last administrator");
    }
    Account before = account(username);
    boolean revokes = call.flag(REVOKE);
    accounts.drop(username);
    tokens.closeOthers(username, "");
    audit.note(call, before, null);
    revokeOrReportKeys(KeyCreators.ACCOUNT + username, revokes, call);
  }

  // ---- keys

  private @Nullable Key key(String id) {
    Tokens.StoredKey stored = tokens.key(id);
    return stored == null
        ? null
        : new Key(
            id,
            stored.name(),
            stored.role(),
            null,
            stored.createdAt(),
            stored.expiresAt(),
            stored.scopes(),
            tokens.lastUse(id),
            creator(id));
  }

  private Items<Key> keys(Call call) {
    String creator = call.query("createdBy");
    if (creator != null
        && !creator.startsWith(KeyCreators.KEY)
        && !creator.startsWith(KeyCreators.ACCOUNT)) {
      throw ApiException.invalid("createdBy", "must be key:ID or account:NAME");
    }
    return Pages.of(creator == null ? tokens.keyIds() : tokens.keysOf(creator), call, this::key);
  }

  private @Nullable String creator(String id) {
    return tokens.creatorsOf(id).stream().findFirst().orElse(null);
  }

  /// Handles the API keys that were created by an account or API key that has lost access. If
  /// `revokes` is true, revokes those keys. Otherwise, lists their IDs in a response header.
  private void revokeOrReportKeys(String creator, boolean revokes, Call call) {
    Set<String> remaining = tokens.keysOf(creator);
    while (revokes && !remaining.isEmpty()) {
      for (String id : remaining) {
        Key before = key(id);
        tokens.dropKey(id);
        audit.note(call, "DELETE /api/v1/keys/" + id, before, null);
      }
      remaining = tokens.keysOf(creator); // the revoked keys may have just created more keys
    }
    if (!remaining.isEmpty()) {
      call.exchange()
          .getResponseHeaders()
          .set(
              "Relais-Remaining-Keys",
              String.join(", ", remaining.stream().limit(NAMED_KEYS_MAX).toList()));
    }
  }

  private Key makeKey(Call call) {
    Key given = call.body(Key.class);
    Instant now = Instant.now();
    var check = new FieldCheck();
    String name = check.name("name", given.name());
    Role role = check.present("role", given.role(), Role.VIEWER);
    check.require(given.id() == null, "id", "must be left out; the node generates it");
    check.require(given.key() == null, "key", "must be left out; the node generates it");
    check.require(
        given.expiresAt() == null || given.expiresAt().isAfter(now), "expiresAt", "is in the past");
    Instant end = call.caller().tokenId().isEmpty() ? call.caller().expiresAt() : null;
    check.require(
        end == null || given.expiresAt() != null && !given.expiresAt().isAfter(end),
        "expiresAt",
        "must not be later than %s, when your own key expires".formatted(end));
    List<String> keyScopes = scopes.checked(given.scopes(), role, call.caller(), check);
    check.throwIfAny();
    Tokens.Made created =
        tokens.createKey(name, role, given.expiresAt(), keyScopes, call.caller(), now);
    audit.note(call, null, key(created.id()));
    return new Key(
        created.id(),
        name,
        role,
        created.key(),
        now,
        given.expiresAt(),
        keyScopes,
        null,
        creator(created.id()));
  }

  private void dropKey(Call call) {
    String id = call.path("id");
    Key before = key(id);
    boolean revokes = call.flag(REVOKE);
    if (!tokens.dropKey(id)) {
      throw ApiException.notFound("There is no API key '" + id + "'");
    }
    audit.note(call, before, null);
    revokeOrReportKeys(KeyCreators.KEY + id, revokes, call);
  }

  // ---- rules

  /// Includes the stored rules, which another node may have changed a moment ago.
  private List<List<Rule>> rulesState(Call unused) {
    return List.of(rules.list(), rules.inStore());
  }

  private List<Rule> listRules(Call call) {
    warnOfIneffectiveRules(call);
    return rules.list();
  }

  private void warnOfIneffectiveRules(Call call) {
    List<String> warnings = IneffectiveRules.warnings(rules.asWritten().rules());
    if (!warnings.isEmpty()) {
      String more = warnings.size() > WARNINGS_MAX ? ". The Overview page lists more" : "";
      call.warn(String.join(". ", warnings.stream().limit(WARNINGS_MAX).toList()) + more);
    }
  }

  private void setRules(Call call) {
    List<Rule> before = rules.list();
    List<Rule> newRules = Arrays.asList(call.body(Rule[].class));
    Configuration configuration = running.configuration();
    MissingListeners.check(
        rules.asWritten().rules(), configuration, AccessRules.parse(newRules), configuration);
    rules.set(newRules);
    audit.note(call, before, rules.list());
    warnOfIneffectiveRules(call);
  }

  private List<Rule> copyRules(Call call) {
    List<Rule> before = rules.inStore();
    List<Rule> copied = rules.copyToStore();
    audit.note(call, before, copied);
    return copied;
  }

  /// Finds out what the proposed access rules would change for clients, without applying the rules.
  ///
  /// @throws ApiException if a rule is invalid. The error names the field
  private RulesTried tryRules(List<Rule> proposedRules, boolean withOffline) {
    var next = new Rules(AccessRules.parse(proposedRules));
    // The wait counts toward the trial's timeout, so it is bounded however many trials wait.
    var trial = new RulesTrial(broker, withOffline, rules.rules(), next);
    trialPermit.acquireUninterruptibly();
    try {
      return trial.run();
    } finally {
      trialPermit.release();
    }
  }
}
