package io.relais.spi;

import java.util.List;
import java.util.stream.Collectors;

/// Thrown by the constructor of a settings record to report all of its invalid values at once. Use
/// [Violations] to collect the errors and throw this exception.
public final class InvalidSettings extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /// One error in a settings record. Setting names are relative to the record, and are written as
  /// in the configuration file, such as `max-length`.
  ///
  /// @param key The name of the invalid setting.
  /// @param message The rest of a sentence that starts with the setting's name, such as `must not
  ///   be empty`.
  /// @param others The names of other settings that the check depends on. If Relais could not read
  ///   one of them, for example because its value is malformed, the check did not see its real
  ///   value, so this violation is not reported.
  public record Violation(String key, String message, List<String> others) {
    /// Creates a violation with an immutable copy of `others`.
    public Violation {
      others = List.copyOf(others);
    }
  }

  private final transient List<Violation> violations;

  InvalidSettings(List<Violation> violations) {
    super(
        violations.stream()
            .map(v -> v.key() + " " + v.message())
            .collect(Collectors.joining("; ")));
    this.violations = List.copyOf(violations);
  }

  /// Returns the errors as an immutable list, in the order in which they were added.
  public List<Violation> violations() {
    return violations;
  }
}
