package io.relais.admin.declared;

import static java.util.Objects.requireNonNull;

import io.relais.admin.account.Scopes;
import io.relais.admin.account.Tokens;
import io.relais.api.Role;
import io.relais.broker.control.FieldCheck;
import io.relais.node.declared.ChangeSet;
import io.relais.node.declared.Declarable;
import io.relais.rest.BearerTokens;
import io.relais.rest.Caller;
import io.relais.runtime.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The `api-keys` section of a declaration (the files that `relais ctl apply` reads). The section
/// is a list instead of a map by name, because several API keys can have the same name.
record DeclaredKeys(Tokens tokens, Scopes scopes, Clock clock) implements Declarable {
  private static final String ID = "[0-9a-f]{16}";
  private static final Pattern KEY = Pattern.compile("rk_(" + ID + ")_[\\w-]{32,200}");

  /// @param hash the SHA-256 hash of the whole key
  record Entry(
      @Nullable String name,
      @Nullable Role role,
      @Nullable List<String> scopes,
      @Nullable Instant expiresAt,
      @Nullable String id,
      @Nullable String hash,
      @Nullable String key) {
    @Override
    public String toString() {
      return "Entry[" + name + "]";
    }
  }

  @Override
  public String section() {
    return "api-keys";
  }

  @Override
  public Object export() {
    return tokens.keyIds().stream().map(id -> entry(id, tokens.key(id))).toList();
  }

  private static @Nullable Entry entry(String id, Tokens.@Nullable StoredKey key) {
    return key == null
        ? null
        : new Entry(key.name(), key.role(), key.scopes(), key.expiresAt(), id, key.hash(), null);
  }

  @Override
  public Map<String, JsonNode> entries(JsonNode section) {
    Entry[] given = ChangeSet.read(section, Entry[].class);
    Map<String, JsonNode> byId = new TreeMap<>();
    var check = new FieldCheck();
    for (int i = 0; i < given.length; i++) {
      String id = given[i] == null ? null : idOf(given[i]);
      check
          .require(
              id != null,
              "[" + i + "]",
              "needs a key like rk_ID_SECRET, or its id and its SHA-256 as hash. The ID has 16 hex digits, and the secret at least 32 characters")
          .require(
              id == null || byId.put(id, section.get(i)) == null,
              "[" + i + "]",
              "has the same ID as another key");
    }
    check.throwIfAny();
    return byId;
  }

  private static @Nullable String idOf(Entry given) {
    if (given.key == null) {
      return (given.id + " " + given.hash).matches(ID + " [0-9a-f]{64}") ? given.id : null;
    }
    Matcher parts = KEY.matcher(given.key);
    return parts.matches() && given.id == null && given.hash == null ? parts.group(1) : null;
  }

  @Override
  public void plan(Map<String, JsonNode> desired, Set<String> removed, ChangeSet changes) {
    changes.each(
        desired,
        Entry.class,
        (id, given) -> put(id, checked(given, tokens.key(id), changes.caller()), changes));
    removed.forEach(id -> put(id, null, changes));
  }

  private Tokens.StoredKey checked(Entry given, Tokens.@Nullable StoredKey before, Caller caller) {
    var check = new FieldCheck();
    Role role = check.present("role", given.role, Role.VIEWER);
    var key =
        new Tokens.StoredKey(
            check.name("name", given.name),
            role,
            given.key == null ? requireNonNull(given.hash) : BearerTokens.hash(given.key),
            before == null ? clock.instant() : before.createdAt(),
            given.expiresAt,
            scopes.checked(given.scopes, role, caller, check));
    Instant end = caller.keyId() == null ? null : caller.expiresAt();
    check
        .require(
            end == null
                || key.equals(before)
                || given.expiresAt != null && !given.expiresAt.isAfter(end),
            "expires-at",
            "must not be later than %s, when your own key expires".formatted(end))
        .throwIfAny();
    return key;
  }

  private void put(String id, Tokens.@Nullable StoredKey key, ChangeSet changes) {
    if (changes.differs(id, entry(id, tokens.key(id)), entry(id, key))) {
      tokens.keyChange(id, key, changes.caller()).forEach(command -> changes.add(() -> command));
    }
  }
}
