package io.relais.connectors.permissions;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The response of a permission source.
///
/// Owner: immutable.
public sealed interface Permissions {
  int ROWS_MAX = 10_000;

  static void requireFew(long rows) {
    if (rows > ROWS_MAX) {
      throw new IllegalArgumentException(
          "a client has more than " + ROWS_MAX + " topics; use wildcards");
    }
  }

  Decision decide(TopicQuestion query);

  /// Returns the estimated size of this response in memory.
  long bytes();

  /// Returns what is wrong with the first invalid row, if there is one.
  default Optional<String> problem() {
    return Optional.empty();
  }

  /// A decision for a single query.
  enum Decision implements Permissions {
    ALLOW,
    DENY,
    /// The source neither allows nor denies, so the next source decides.
    IGNORE;

    @Override
    public Decision decide(TopicQuestion query) {
      return this;
    }

    @Override
    public long bytes() {
      return 0;
    }
  }

  /// A list of rules, in which the first row that applies decides.
  record Rows(List<PermissionRow> rows) implements Permissions {
    public Rows {
      requireFew(rows.size());
    }

    @Override
    public Decision decide(TopicQuestion query) {
      for (PermissionRow row : rows) {
        if (row.appliesTo(query)) {
          return row.allows() ? Decision.ALLOW : Decision.DENY;
        }
      }
      return Decision.IGNORE;
    }

    @Override
    public long bytes() {
      return rows.stream().mapToLong(PermissionRow::bytes).sum();
    }

    @Override
    public Optional<String> problem() {
      return rows.stream().flatMap(row -> Stream.ofNullable(row.problem())).findFirst();
    }
  }

  /// Allows a query only if all parts allow it. Each part has the rows for one kind of access that
  /// the query needs, such as subscribing and reading (see [TopicQuestion#accesses]).
  record Each(List<Rows> parts) implements Permissions {
    @Override
    public Decision decide(TopicQuestion query) {
      return parts.stream().allMatch(part -> part.decide(query) == Decision.ALLOW)
          ? Decision.ALLOW
          : Decision.IGNORE;
    }

    @Override
    public long bytes() {
      return parts.stream().mapToLong(Rows::bytes).sum();
    }

    @Override
    public Optional<String> problem() {
      return parts.stream().flatMap(part -> part.problem().stream()).findFirst();
    }
  }
}
