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
    return new StagedBackup(
        result,
        failure,
        said.json().path("hasAllKeys").asBoolean(false),
        said.json().path("historyWarning").stringValue(null));
  }
}
