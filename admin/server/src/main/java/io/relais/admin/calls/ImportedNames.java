package io.relais.admin.calls;

import static java.util.Objects.requireNonNull;

import io.relais.api.UsersImported;
import io.relais.rest.Call;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The names of the users that an import has added or replaced. Its response only counts them.
public final class ImportedNames {
  private ImportedNames() {}

  /// @param call a request to import users that has succeeded
  public static List<String> of(Call call, UsersImported response) {
    Set<Integer> refusedLines =
        response.refusals().stream().map(UsersImported.Refusal::line).collect(Collectors.toSet());
    UserFile.Format format = requireNonNull(call.choice("format", UserFile.Format.class));
    return UserFile.read(call.bytes(), format).stream()
        .filter(line -> !refusedLines.contains(line.line()))
        .map(line -> requireNonNull(line.user().username()))
        .toList();
  }
}
