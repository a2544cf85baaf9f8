package io.relais.rest;

import io.relais.api.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An endpoint of the API, with its description for the OpenAPI document.
///
/// @param role the role that the caller needs, or null if the endpoint needs no credentials
/// @param readOnly whether the endpoint changes nothing
/// @param requiresUnscopedKey whether API keys with scopes are rejected
/// @param acceptsBasic whether an API key may be sent as the password of Basic authentication
/// @param body the type of the request body, or null if there is none
/// @param result the type of the response
/// @param place the nodes that handle the request, or null if any node can
/// @param edits the objects, such as users, that the endpoint changes and that `relais ctl apply`
///   can also manage from files. Null if the endpoint changes no such objects
/// @param state see [Operations.Draft#versioned]. Null if the resource has no version
/// @param status the status code of a successful response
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
    @Nullable Function<Call, @Nullable Object> state,
    int status,
    Handler handler) {

  /// The index of the path segment that follows `/api/v1`.
  private static final int AREA = 2;

  /// How a request changes the data that the nodes of a cluster share.
  public enum Change {
    /// The request changes no shared data that a later request relies on, so the response does not
    /// wait for the other nodes.
    NONE,
    /// The request needs a quorum. When it returns, the other nodes have applied the change.
    SHARED,
    /// The response waits until the other nodes have applied the change, as with [#SHARED]. But the
    /// request is not rejected without a quorum; the handler decides what happens then.
    SHARED_IF_POSSIBLE
  }

  /// Describes the objects, such as users, that a request changes and that `relais ctl apply` can
  /// also manage from files. The response names the changed objects that are managed this way,
  /// because the next `apply` would undo the change.
  ///
  /// @param section the section of those files, such as `users`
  /// @param entries returns the names of the changed objects after a request has succeeded
  public record Edits(String section, Function<Call, List<String>> entries) {}

  /// The type of a request body.
  sealed interface Body {
    record Json(Class<?> type) implements Body {}

    /// An uploaded file. The handler must read the file from the connection itself, and limit its
    /// size.
    record File() implements Body {}

    /// A text body, which the handler parses itself.
    ///
    /// @param json the Java type that describes the body if it is sent as JSON instead
    record Text(Class<?> json, List<String> contentTypes) implements Body {
      public Text {
        contentTypes = List.copyOf(contentTypes);
      }
    }
  }

  /// A query parameter.
  ///
  /// @param description the description for the OpenAPI document
  record Query(String name, Class<?> type, String description, boolean isRequired) {
    Query(String name, Class<?> type, String description) {
      this(name, type, description, false);
    }
  }

  /// The type of a response.
  sealed interface Result {
    record Nothing() implements Result {}

    record One(Class<?> type) implements Result {}

    /// A page of a list.
    record Many(Class<?> type) implements Result {}

    record Array(Class<?> type) implements Result {}

    /// The handler writes the response itself.
    record Other(String contentType) implements Result {}
  }

  /// Handles a request. Runs on a virtual thread, so it may block.
  public interface Handler {
    /// @return the response, which is sent as JSON, or null for a response without a body
    @Nullable Object handle(Call call) throws Exception;
  }

  /// A [Handler] without a result.
  public interface Action {
    void run(Call call) throws Exception;
  }

  /// Returns the scope that a scoped API key needs: the first path segment after `/api/v1`,
  /// followed by `:read` or `:write`.
  ///
  /// @return the scope, or null if scoped API keys cannot use this endpoint
  public @Nullable String scope() {
    String segment = path.segments().get(AREA);
    // A request publishes a message, so it has no scope of its own.
    String area = segment.equals("request") ? "publish" : segment;
    return requiresUnscopedKey ? null : area + (readOnly ? ":read" : ":write");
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
        state,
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
