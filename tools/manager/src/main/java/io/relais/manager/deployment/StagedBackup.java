package io.relais.manager.deployment;

import org.jspecify.annotations.Nullable;

/// The result of `relais store restore` on a host.
///
/// @param failure why the backup cannot be restored, or null
/// @param hasAllKeys whether the stored secrets can be decrypted
/// @param historyWarning what the history of the backup lacks, or null
public record StagedBackup(
    Result result, @Nullable String failure, boolean hasAllKeys, @Nullable String historyWarning) {
  public enum Result {
    RESTORED,
    WRONG_PASSPHRASE,
    KEY_MISSING,
    FAILED
  }

  private static final String KEY_MISSING =
      "The key for the stored secrets of this backup is missing";

  /// @param output the output of `stage_backup` in `data.sh`
  public static StagedBackup parse(String output) {
    NodeOutput said = NodeOutput.parse(output);
    Result result =
        switch (said.result()) {
          case "" -> resultOfText(said);
          case "restored" -> said.succeeded() ? Result.RESTORED : Result.FAILED;
          case "wrong-passphrase" -> Result.WRONG_PASSPHRASE;
          case "key-missing" -> Result.KEY_MISSING;
          default -> Result.FAILED;
        };
    String failure =
        switch (result) {
          case RESTORED -> null;
          case KEY_MISSING -> KEY_MISSING;
          case WRONG_PASSPHRASE, FAILED -> said.failure();
        };
    return said.result().isEmpty()
        ? new StagedBackup(
            result,
            failure,
            said.succeeded() && !said.text().contains("encryption key is missing"),
            warningOfText(said))
        : new StagedBackup(
            result,
            failure,
            said.json().path("hasAllKeys").asBoolean(false),
            said.json().path("historyWarning").stringValue(null));
  }

  // ---- the sentences of nodes that have no --json

  private static Result resultOfText(NodeOutput said) {
    if (said.succeeded()) {
      return Result.RESTORED;
    }
    if (said.failure().contains("The passphrase is wrong")) {
      return Result.WRONG_PASSPHRASE;
    }
    return said.failure().matches("(?s).*lacks (a|an encryption) key.*")
        ? Result.KEY_MISSING
        : Result.FAILED;
  }

  private static @Nullable String warningOfText(NodeOutput said) {
    return said.text()
        .lines()
        .filter(line -> line.startsWith("WARNING: the history in this backup"))
        .map(line -> line.replaceFirst("WARNING: ", ""))
        .findFirst()
        .orElse(null);
  }
}
