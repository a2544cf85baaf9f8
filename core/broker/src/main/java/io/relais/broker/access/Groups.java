package io.relais.broker.access;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks and reads the names of user groups, which access rules can refer to.
public final class Groups {
  public static final int GROUPS_MAX = 256;
  public static final int NAME_MAX = 256;

  private Groups() {}

  /// The problem with a list of groups, or null.
  public static @Nullable String problem(List<? extends @Nullable String> groups) {
    if (groups.size() > GROUPS_MAX) {
      return "has %d groups, but the limit is %d".formatted(groups.size(), GROUPS_MAX);
    }
    for (String group : groups) {
      String problem = group == null ? "is null" : problemWithName(group);
      if (problem != null) {
        return "has a name that " + problem;
      }
    }
    return null;
  }

  /// The problem with a name, or null.
  public static @Nullable String problemWithName(String name) {
    if (name.isBlank()) {
      return "is empty";
    }
    if (name.length() > NAME_MAX) {
      return "has more than " + NAME_MAX + " characters";
    }
    return name.codePoints().anyMatch(Character::isISOControl)
        ? "contains a control character"
        : null;
  }

  /// Reads groups from a token, a service or a directory: a list of names, or a single name. Skips
  /// values that are not valid group names, but fails if all values are invalid.
  ///
  /// @param json parsed JSON
  /// @throws IllegalArgumentException if the JSON is invalid. The message says why, without quoting
  ///   values
  static Set<String> read(Object json) {
    List<String> names = new ArrayList<>();
    List<?> all = json instanceof List<?> list ? list : List.of(json);
    for (Object value : all) {
      if ((value instanceof String || value instanceof Integer || value instanceof Long)
          && problemWithName(value.toString()) == null) {
        names.add(value.toString());
      }
    }
    if (names.isEmpty() && !all.isEmpty()) {
      throw new IllegalArgumentException("it is neither a name nor a list of names");
    }
    String problem = problem(names);
    if (problem != null) {
      throw new IllegalArgumentException("it " + problem);
    }
    return Set.copyOf(names);
  }

  /// Returns the organizational units in a certificate that TLS has verified.
  static Set<String> of(@Nullable X509Certificate certificate) {
    return certificate == null
        ? Set.of()
        : new LinkedHashSet<>(CertificateName.subject(certificate, "OU"));
  }
}
