package io.relais.admin.declared;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.relais.broker.access.BuiltInUsers;
import io.relais.broker.access.Groups;
import io.relais.broker.access.Passwords;
import io.relais.broker.control.FieldCheck;
import io.relais.node.authentication.CredentialChecks;
import io.relais.node.declared.ChangeSet;
import io.relais.node.declared.Declarable;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import io.relais.storage.Users;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The `users` section of a declaration (the files that `relais ctl apply` reads).
record DeclaredUsers(Users stored, BuiltInUsers users, Passwords passwords) implements Declarable {
  // Limits plaintext passwords, because each `relais ctl apply` checks every one of them against
  // its stored hash, which is slow.
  private static final int PASSWORDS_MAX = 200;

  record Entry(
      @Nullable String password,
      @Nullable String passwordHash,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable List<String> groups) {
    @Override
    public String toString() {
      return "Entry" + groups;
    }
  }

  @Override
  public String section() {
    return "users";
  }

  @Override
  public Object export() {
    Map<String, @Nullable Entry> all = new TreeMap<>();
    stored.names().forEach(name -> all.put(name, find(name)));
    users.namesInFile().forEach(all::remove);
    return all;
  }

  private @Nullable Entry find(String name) {
    String hash = stored.passwordHash(name);
    return hash == null
        ? null
        : new Entry(null, hash, stored.groups(name).stream().sorted().toList());
  }

  @Override
  public void plan(Map<String, JsonNode> desired, Set<String> removed, ChangeSet changes) {
    if (desired.values().stream().filter(user -> user.has("password")).count() > PASSWORDS_MAX) {
      throw ApiException.invalid(
          "",
          "has more than " + PASSWORDS_MAX + " passwords that are not hashed; use password-hash");
    }
    Set<String> inFile = users.namesInFile();
    changes.each(
        desired,
        Entry.class,
        (name, given) -> {
          check(name, given, inFile);
          put(name, given, changes);
        });
    if (removed.stream().anyMatch(name -> find(name) != null)) {
      changes.add(CredentialChecks::recording);
    }
    for (String name : removed) {
      if (changes.differs(name, find(name), null)) {
        changes.changedUsers().put(name, null);
        changes.add(() -> new Command.DropUser(name));
      }
    }
  }

  private static void check(String name, Entry given, Set<String> inFile) {
    var check = new FieldCheck();
    check.name("", name);
    check
        .require(
            !inFile.contains(name), "", "is in the password file; remove the user there or here")
        .require(
            (given.password == null) != (given.passwordHash == null),
            "",
            "needs either password or password-hash")
        .none(
            "password-hash",
            given.passwordHash == null ? null : Passwords.problemWithHash(given.passwordHash))
        .none("groups", given.groups == null ? null : Groups.problem(given.groups))
        .require(
            !KEPT.equals(given.password),
            "password",
            "cannot be " + KEPT + "; supply it with from-file or from-env");
    if (given.password != null) {
      check.password("password", given.password);
    }
    check.throwIfAny();
  }

  private void put(String name, Entry given, ChangeSet changes) {
    List<String> groups =
        given.groups == null ? List.of() : given.groups.stream().distinct().sorted().toList();
    String old = stored.passwordHash(name);
    String password = given.password;
    String hash =
        password != null && old != null && passwords.matches(name, password, old)
            ? old
            : given.passwordHash;
    if (changes.differs(
        name, find(name), new Entry(null, requireNonNullElse(hash, KEPT), groups))) {
      changes.changedUsers().put(name, groups);
      changes.add(
          () ->
              new Command.PutUser(
                  name,
                  hash != null ? hash : hashLike(old, requireNonNull(password)),
                  groups,
                  false));
    }
  }

  private String hashLike(@Nullable String old, String password) {
    return old != null && Passwords.isScram(old)
        ? Passwords.hash(password, true)
        : users.algorithm().hash(password);
  }
}
