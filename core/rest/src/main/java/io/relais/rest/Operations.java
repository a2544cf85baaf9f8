package io.relais.rest;

import io.relais.api.Role;
import io.relais.rest.Operation.Body;
import io.relais.rest.Operation.Handler;
import io.relais.rest.Operation.Query;
import io.relais.rest.Operation.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The registry of all API endpoints.
public final class Operations {
  static final Query LIMIT =
      new Query("limit", int.class, "Items per page: 1 to 1000, default 100");
  static final Query CURSOR =
      new Query("cursor", String.class, "The value of `next` from the previous page");

  private static final Query NODE =
      new Query("node", String.class, "In a cluster, query only this node");

  private final List<Operation> all = new ArrayList<>();
  private final Map<String, ForeignEndpoint> foreign = new HashMap<>();

  /// A builder for the definition of an endpoint.
  public final class Draft {
    private final String method;
    private final String path;
    private final String summary;
    private final @Nullable Role role;
    private final List<Query> queries = new ArrayList<>();
    private @Nullable Body body;
    private boolean readOnly;
    private boolean requiresUnscopedKey;
    private boolean acceptsBasic;
    private Result result = new Result.Nothing();
    private @Nullable NodeScope nodeScope;
    private Operation.Change change = Operation.Change.SHARED;
    private Operation.@Nullable Edits edits;
    private @Nullable Function<Call, @Nullable Object> state;
    private int status;

    private Draft(String method, String path, @Nullable Role role, String summary) {
      this.method = method;
      this.path = path;
      this.role = role;
      this.summary = summary;
      this.status =
          switch (method) {
            case "PUT", "DELETE" -> 204;
            default -> 200;
          };
      this.readOnly = method.equals("GET");
    }

    public Draft query(String name, Class<?> type, String description) {
      queries.add(new Query(name, type, description));
      return this;
    }

    /// Marks a query parameter as required in the OpenAPI document.
    public Draft requires(String name) {
      queries.replaceAll(
          query ->
              query.name().equals(name)
                  ? new Query(name, query.type(), query.description(), true)
                  : query);
      return this;
    }

    public Draft takes(Class<?> type) {
      body = new Body.Json(type);
      return this;
    }

    /// Declares a text body with the given content types.
    ///
    /// @param json the type of the body if it is sent as JSON, which is also accepted
    public Draft takesText(Class<?> json, String... contentTypes) {
      body = new Body.Text(json, List.of(contentTypes));
      return this;
    }

    public Draft takesFile() {
      body = new Body.File();
      return this;
    }

    /// Declares that the endpoint changes nothing, although it uses POST.
    public Draft readOnly() {
      readOnly = true;
      return this;
    }

    /// Rejects API keys with scopes, because the caller could use this endpoint to give itself more
    /// permissions.
    public Draft requiresUnscopedKey() {
      requiresUnscopedKey = true;
      return this;
    }

    /// Accepts Basic authentication, for downloads by programs that cannot send a bearer token,
    /// such as spreadsheets.
    public Draft acceptsBasic() {
      if (!method.equals("GET")) {
        throw new IllegalStateException("Only GET endpoints may accept Basic authentication");
      }
      acceptsBasic = true;
      return this;
    }

    public Draft gives(Class<?> type) {
      status = status == 204 ? 200 : status;
      result = new Result.One(type);
      return this;
    }

    public Draft givesPageOf(Class<?> type) {
      result = new Result.Many(type);
      queries.add(LIMIT);
      queries.add(CURSOR);
      return this;
    }

    public Draft givesArrayOf(Class<?> type) {
      result = new Result.Array(type);
      return this;
    }

    public Draft givesOther(String contentType) {
      result = new Result.Other(contentType);
      return this;
    }

    /// In a cluster, routes the request to the node to which the MQTT client in the `{clientId}`
    /// path parameter is connected.
    public Draft ofClient() {
      nodeScope = new NodeScope.OfClient(call -> call.path("clientId"));
      return this;
    }

    /// In a cluster, routes the request to these nodes, unless the caller chooses a node.
    public Draft of(NodeScope nodes) {
      nodeScope = nodes;
      return byNode();
    }

    /// Accepts the `?node=` parameter. Without a [NodeScope], the handler must read the parameter
    /// itself.
    public Draft byNode() {
      queries.add(NODE);
      return this;
    }

    public Draft changes(Operation.Change changeKind) {
      change = changeKind;
      return this;
    }

    /// Declares that the endpoint changes one object that `relais ctl apply` can also manage from
    /// files, such as a user in the section `users`. The path parameter `pathParameter` contains
    /// the name of the object.
    public Draft editsEntry(String section, String pathParameter) {
      edits = new Operation.Edits(section, call -> List.of(call.path(pathParameter)));
      return this;
    }

    /// Declares that the endpoint changes a list, such as `access-rules`, that `relais ctl apply`
    /// can also manage from files, but only as a whole.
    public Draft editsList(String section) {
      edits = new Operation.Edits(section, call -> List.of(""));
      return this;
    }

    /// Declares that the endpoint can change any number of objects, such as users, that `relais ctl
    /// apply` can also manage from files. The handler must report the changed objects with
    /// [Call#noteEdited]. This is not needed for settings and API keys, because the server finds
    /// their changes by comparing them before and after the request.
    public Draft editsEntries(String section) {
      edits = new Operation.Edits(section, Call::edited);
      return this;
    }

    /// Gives the resource a version, which a `GET` returns as `ETag`, and a change can require with
    /// `If-Match`.
    ///
    /// @param stored returns what a change can replace, or null if the resource does not exist. The
    ///   version is a hash of its JSON, so it must not contain a secret that can be guessed
    public Draft versioned(Function<Call, @Nullable Object> stored) {
      state = stored;
      return this;
    }

    /// Declares that the endpoint creates a resource, so its status code is 201.
    public Draft creates() {
      status = 201;
      return this;
    }

    /// Declares that the endpoint responds with status code 101, and continues as a WebSocket.
    public Draft switchesProtocols() {
      status = 101;
      return givesOther("application/octet-stream");
    }

    /// Registers the endpoint with a handler that has no response body, or that writes the response
    /// itself.
    public void does(Operation.Action action) {
      handler(
          call -> {
            action.run(call);
            return null;
          });
    }

    public void handler(Handler handler) {
      all.add(
          new Operation(
              method,
              PathTemplate.of(path),
              summary,
              role,
              readOnly,
              requiresUnscopedKey,
              acceptsBasic,
              List.copyOf(queries),
              body,
              result,
              nodeScope,
              readOnly ? Operation.Change.NONE : change,
              edits,
              state,
              status,
              handler));
    }
  }

  public Draft get(String path, Role role, String summary) {
    return new Draft("GET", path, role, summary);
  }

  public Draft post(String path, Role role, String summary) {
    return new Draft("POST", path, role, summary);
  }

  public Draft patch(String path, Role role, String summary) {
    return new Draft("PATCH", path, role, summary);
  }

  public Draft put(String path, Role role, String summary) {
    return new Draft("PUT", path, role, summary);
  }

  public Draft delete(String path, Role role, String summary) {
    return new Draft("DELETE", path, role, summary);
  }

  /// Starts the definition of an endpoint that needs no token.
  public Draft open(String method, String path, String summary) {
    return new Draft(method, path, null, summary);
  }

  /// @param path the path template as it was registered, such as `/api/v1/users/{username}`
  /// @return the operation, or null if the node has no such endpoint
  public @Nullable Operation find(String method, String path) {
    return all.stream()
        .filter(
            operation -> operation.method().equals(method) && operation.path().text().equals(path))
        .findFirst()
        .orElse(null);
  }

  /// Wraps the handler of every endpoint that changes objects, such as users, that `relais ctl
  /// apply` can also manage from files.
  public void wrapEditors(BiFunction<Operation.Edits, Handler, Handler> wrapper) {
    all.replaceAll(
        operation -> {
          Operation.Edits edits = operation.edits();
          return edits == null
              ? operation
              : operation.withHandler(wrapper.apply(edits, operation.handler()));
        });
  }

  public void addForeign(String path, ForeignEndpoint endpoint) {
    foreign.put(path, endpoint);
  }

  /// Returns the permissions that a caller may need for the endpoints that emulate the APIs of
  /// other products, such as InfluxDB.
  public List<ForeignEndpoint.Permission> foreignPermissions() {
    return foreign.values().stream().flatMap(endpoint -> endpoint.permissions().stream()).toList();
  }

  /// Returns the endpoints that emulate the APIs of other products, such as InfluxDB, keyed by
  /// path.
  Map<String, ForeignEndpoint> foreign() {
    return Map.copyOf(foreign);
  }

  public List<Operation> all() {
    return all;
  }
}
