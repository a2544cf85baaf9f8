package io.relais.rest;

import io.relais.api.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A call of the API, with its description for the OpenAPI document.
///
/// @param role the role that the caller needs; null: none
/// @param readOnly whether it changes nothing
/// @param requiresUnscopedKey whether keys with scopes may not use it
/// @param acceptsBasic whether an API key may be the password of Basic authentication
/// @param body the type of the request body; null: there is none
/// @param result the type of the answer
/// @param place the nodes that know the answer; null: any node
/// @param edits null: it changes nothing that a declaration can contain
/// @param status the status code of a successful answer
public record Operation(
    String method,
    PathTemplate path,
    String summary,
    @Nullable Role role,
    boolean readOnly,
    boolean requiresUnscopedKey,
    boolean acceptsBasic,
    List<Query> queries,
    @Nullable Body body,
    Result result,
    @Nullable NodeScope place,
    Change change,
    @Nullable Edits edits,
    int status,
    Handler handler) {

  /// The part of the path after `/api/v1`.
  private static final int AREA = 2;

  /// What a call changes in the data that the nodes of a cluster share.
  public enum Change {
    /// Nothing that the next call relies on.
    NONE,
    /// The call needs a majority. The other nodes have the change when it returns.
    SHARED,
    /// The same, but the handler decides what happens without a majority.
    SHARED_IF_POSSIBLE
  }

  /// The entries of a declaration that a call can change.
  ///
  /// @param section of the declaration, like `users`
  /// @param entries the names of the changed entries, after a call has succeeded
  public record Edits(String section, Function<Call, List<String>> entries) {}

  /// The type of a request body.
  sealed interface Body {
    record Json(Class<?> type) implements Body {}

    /// The handler reads it from the connection, and limits its size.
    record File() implements Body {}

    /// The handler reads the body itself.
    ///
    /// @param json the type of its contents, if it is JSON
    record Text(Class<?> json, List<String> contentTypes) implements Body {
      public Text {
        contentTypes = List.copyOf(contentTypes);
      }
    }
  }

  /// @param description for the OpenAPI document
  record Query(String name, Class<?> type, String description, boolean isRequired) {
    Query(String name, Class<?> type, String description) {
      this(name, type, description, false);
    }
  }

  /// The type of an answer.
  sealed interface Result {
    record Nothing() implements Result {}

    record One(Class<?> type) implements Result {}

    /// A page of a list.
    record Many(Class<?> type) implements Result {}

    record Array(Class<?> type) implements Result {}

    /// The handler writes the answer itself.
    record Other(String contentType) implements Result {}
  }

  /// Runs on a virtual thread, so it may wait.
  public interface Handler {
    /// @return the answer, which is sent as JSON; null: it has no body
    @Nullable Object handle(Call call) throws Exception;
  }

  /// A [Handler] without a result.
  public interface Action {
    void run(Call call) throws Exception;
  }

  /// The scope that a key with scopes needs: the first part of the path, with `read` or `write`.
  ///
  /// @return null if no scope is enough
  public @Nullable String scope() {
    return requiresUnscopedKey ? null : path.segments().get(AREA) + (readOnly ? ":read" : ":write");
  }

  Operation withHandler(Handler replacement) {
    return new Operation(
        method,
        path,
        summary,
        role,
        readOnly,
        requiresUnscopedKey,
        acceptsBasic,
        queries,
        body,
        result,
        place,
        change,
        edits,
        status,
        replacement);
  }

  Set<String> queryNames() {
    List<String> names = new ArrayList<>();
    queries.forEach(query -> names.add(query.name()));
    return Set.copyOf(names);
  }

  /// Whether a parameter may appear several times.
  boolean repeats(String name) {
    return queries.stream().anyMatch(query -> query.name.equals(name) && query.type.isArray());
  }
}
