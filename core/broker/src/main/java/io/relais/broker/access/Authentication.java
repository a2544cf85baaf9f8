package io.relais.broker.access;

import io.relais.protocol.ReasonCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Queries the authentication sources in order. The first source that knows the client decides. If
/// there are sources and none of them knows the credentials, the client is refused, even if
/// anonymous clients are allowed.
///
/// Owner: any thread. Sources can respond from any thread. Limits: the credentials of all waiting
/// clients may use [#WAITING_BYTES_MAX] bytes, which are divided fairly between addresses. Further
/// clients are refused with "server busy".
public final class Authentication {
  public static final long WAITING_BYTES_MAX = 16 << 20;

  /// The estimated memory of a waiting login's open connection. It counts toward the memory limit
  /// in addition to the login's credentials.
  private static final int LOGIN_OVERHEAD_BYTES = 4_096;

  /// The size of a login's credentials is multiplied by this factor, because they are in memory
  /// several times: as bytes, as strings, and in the objects of an authentication source.
  private static final int COPIES = 4;

  private static final Answer.Refuse NO_USERS =
      new Answer.Refuse(
          ReasonCode.NOT_AUTHORIZED,
          "there are no users yet for this listener, and anonymous clients are not allowed (allow-anonymous: false)");

  private static final String USER_REMOVED = "its user was removed";
  private static final String PASSWORD_CHANGED = "its password was changed";
  private static final String SOURCE_REMOVED =
      "its listener no longer uses its authentication source";

  /// A source with its counters.
  private record Link(AuthenticationSource source, LongAdder accepted, LongAdder refused) {
    Link(AuthenticationSource source) {
      this(source, new LongAdder(), new LongAdder());
    }

    Grant withCredential(Grant grant) {
      return grant.credential() == null
          ? grant.dependingOn(new Credential.AcceptedBy(source.name()))
          : grant;
    }

    void count(Answer answer) {
      switch (answer) {
        case Answer.Accept unused -> accepted.increment();
        case Answer.Refuse refuse when refuse == Answer.LEFT -> {}
        case Answer.Refuse refuse when refuse.reason() == ReasonCode.SERVER_BUSY -> {}
        case Answer.Refuse unused -> refused.increment();
        case Answer.Abstain unused -> {}
      }
    }
  }

  /// The number of logins that a source has decided since it was configured.
  ///
  /// @param configured whether the source knows any users
  /// @param accepted the number of accepted logins with a password or a token
  /// @param problem why the source cannot check clients at the moment, or null if it works
  public record SourceCounts(
      String name, boolean configured, long accepted, long refused, @Nullable String problem) {}

  /// @param byListener the sources of each listener. If the map is empty, every listener uses all
  ///   sources
  private record Sources(List<Link> all, Map<String, List<Link>> byListener) {
    /// @return the listener's sources, or null if they have not been set up yet because the
    ///   listener is new
    @Nullable List<Link> of(String listener) {
      return byListener.isEmpty() ? all : byListener.get(listener);
    }
  }

  private volatile Sources sources = new Sources(List.of(), Map.of());
  private final FairBudget waiting = new FairBudget(WAITING_BYTES_MAX);

  /// Creates an instance in which every listener uses all of these sources.
  public Authentication(List<AuthenticationSource> sources) {
    change(sources, Map.of());
  }

  /// Replaces the sources. Logins in progress continue with the old sources.
  ///
  /// @param byListener maps each listener's name to the sources from `all` that the listener uses
  public void change(
      List<AuthenticationSource> all, Map<String, List<AuthenticationSource>> byListener) {
    var links = new IdentityHashMap<AuthenticationSource, Link>();
    sources.all.forEach(link -> links.put(link.source, link));
    Function<List<AuthenticationSource>, List<Link>> linked =
        sourceList ->
            sourceList.stream().map(source -> links.computeIfAbsent(source, Link::new)).toList();
    Map<String, List<Link>> ofListeners = new HashMap<>();
    byListener.forEach(
        (listener, listenerSources) -> ofListeners.put(listener, linked.apply(listenerSources)));
    sources = new Sources(linked.apply(all), ofListeners);
  }

  /// Replaces the sources, and makes every listener use all of them.
  public void change(List<AuthenticationSource> all) {
    change(all, Map.of());
  }

  /// Returns the sources of a listener, in the order in which they are queried.
  public List<AuthenticationSource> sourcesOf(String listener) {
    return links(listener).stream().map(Link::source).toList();
  }

  /// Whether a login on some listener can come with its own access rules.
  public boolean mayBringRules() {
    return sources.all.stream().anyMatch(link -> link.source.mayBringRules());
  }

  /// Returns the users in all password files, including those of listeners.
  public Set<String> namesInFiles() {
    Set<String> names = new HashSet<>();
    for (Link link : sources.all) {
      if (link.source instanceof BuiltInUsers builtIn) {
        names.addAll(builtIn.namesInFile());
      }
    }
    return names;
  }

  /// Whether the sources of a listener have not been set up yet. See [Answer#LISTENER_OPENING].
  public boolean isOpening(String listener) {
    return sources.of(listener) == null;
  }

  private List<Link> links(String listener) {
    return Objects.requireNonNullElse(sources.of(listener), List.of());
  }

  /// Returns the counts of all sources, in the order in which the sources are queried.
  public List<SourceCounts> counts() {
    return sources.all.stream()
        .map(
            link ->
                new SourceCounts(
                    link.source.name(),
                    link.source.isConfigured(),
                    link.accepted.sum(),
                    link.refused.sum(),
                    link.source.problem()))
        .toList();
  }

  /// Authenticates a client. `reply` may be called from any thread, and never receives
  /// [Answer.Abstain].
  public void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
    List<Link> chain = sources.of(client.listener());
    if (chain == null) {
      reply.accept(Answer.LISTENER_OPENING);
      return;
    }
    if (chain.stream().noneMatch(link -> link.source.isConfigured())) {
      // No source knows any users, so ignore the credentials and treat the client as anonymous.
      Answer refusal = username == null ? anonymousRefused(client) : NO_USERS;
      reply.accept(client.anonymousAllowed() ? new Answer.Accept(null) : refusal);
      return;
    }
    String address = client.network();
    int credentialLength = client.clientId().length() + (username == null ? 0 : username.length());
    long bytes = bytes(credentialLength + length(password));
    if (!waiting.take(address, bytes)) {
      reply.accept(Answer.NO_ROOM);
      return;
    }
    querySources(
        chain,
        0,
        client,
        username,
        password,
        reply.with(
            answer -> {
              waiting.giveBack(address, bytes);
              reply.accept(answer);
            }));
  }

  private static int length(byte @Nullable [] data) {
    return data == null ? 0 : data.length;
  }

  private static long bytes(int credentialLength) {
    return LOGIN_OVERHEAD_BYTES + (long) COPIES * credentialLength;
  }

  private static void querySources(
      List<Link> sources,
      int index,
      Client client,
      @Nullable String username,
      byte @Nullable [] password,
      Reply reply) {
    if (index == sources.size()) {
      reply.accept(undecided(client, username, password));
      return;
    }
    Link link = sources.get(index);
    Reply laterSourcesReply =
        reply.with(
            last -> {
              if (last instanceof Answer.Refuse refuse
                  && refuse.reason() == ReasonCode.BAD_USER_NAME_OR_PASSWORD) {
                link.source().onRefusedByOthers(client, username, password, last, reply);
              } else {
                reply.accept(last);
              }
            });
    link.source()
        .authenticate(
            client,
            username,
            password,
            reply.with(
                answer -> {
                  link.count(answer);
                  if (answer instanceof Answer.Abstain) {
                    querySources(sources, index + 1, client, username, password, laterSourcesReply);
                  } else if (answer instanceof Answer.Accept(String name, Grant grant)) {
                    reply.accept(new Answer.Accept(name, link.withCredential(grant)));
                  } else {
                    reply.accept(answer);
                  }
                }));
  }

  private static Answer undecided(
      Client client, @Nullable String username, byte @Nullable [] password) {
    if (username != null || password != null) {
      return new Answer.Refuse(
          ReasonCode.BAD_USER_NAME_OR_PASSWORD, "no authentication source knows this user");
    }
    return client.anonymousAllowed() ? new Answer.Accept(null) : anonymousRefused(client);
  }

  private static Answer anonymousRefused(Client client) {
    return new Answer.Refuse(
        ReasonCode.NOT_AUTHORIZED,
        client.forwarded()
            ? "it has no user name and appears to connect through a proxy, so it needs allow-anonymous:"
                + " true on this listener. Through the dashboard's port, it always needs a user"
            : "anonymous clients are not allowed on this listener (allow-anonymous: false)");
  }

  /// Whether the source that accepted this client no longer knows the client's user. May be called
  /// from any thread.
  public boolean hasRemoved(Client client) {
    return links(client.listener()).stream().anyMatch(link -> link.source.hasRemoved(client));
  }

  /// Returns why the login of a client is no longer valid, or null if it still is. May be called
  /// from any thread.
  public @Nullable String revocation(Client client) {
    List<Link> chain = sources.of(client.listener());
    if (chain == null) {
      return null; // the listener has closed, which disconnects its clients
    }
    if (hasRemoved(client)) {
      return USER_REMOVED;
    }
    return switch (client.grant().credential()) {
      case null -> null;
      case Credential.AcceptedBy(String source) ->
          chain.stream().anyMatch(link -> link.source.name().equals(source))
              ? null
              : SOURCE_REMOVED;
      case Credential.Password password ->
          revocation(chain, Objects.requireNonNull(client.username()), password);
    };
  }

  private static @Nullable String revocation(
      List<Link> chain, String username, Credential.Password password) {
    for (Link link : chain) {
      if (link.source instanceof BuiltInUsers users) {
        return users.hasPassword(username, password) ? null : PASSWORD_CHANGED;
      }
    }
    return SOURCE_REMOVED;
  }

  /// Starts an exchange of AUTH packets for a new connection. Its data counts toward the same
  /// memory limit as other logins.
  ///
  /// @return null if no source supports the method [MQTT-4.12.0-1]
  public AuthenticationSource.@Nullable Exchange begin(String method, Client client) {
    AuthenticationSource.Exchange exchange = beginAgain(method, client);
    if (exchange == null) {
      return null;
    }
    String address = client.network();
    return (data, next) -> {
      long bytes = bytes(client.clientId().length() + length(data));
      if (!waiting.take(address, bytes)) {
        next.accept(AuthenticationSource.Step.NO_ROOM);
        return;
      }
      exchange.step(
          data,
          step -> {
            waiting.giveBack(address, bytes);
            next.accept(step);
          });
    };
  }

  /// Starts an exchange that re-authenticates a connected client. The memory limit for logins does
  /// not apply, so other clients cannot block the exchange.
  ///
  /// @return null if no source supports the method
  public AuthenticationSource.@Nullable Exchange beginAgain(String method, Client client) {
    for (Link link : links(client.listener())) {
      AuthenticationSource.Exchange exchange = link.source().begin(method, client);
      if (exchange != null) {
        return (data, next) ->
            exchange.step(
                data,
                step ->
                    next.accept(
                        step
                                instanceof
                                AuthenticationSource.Step.Accept(
                                    String name,
                                    Grant grant,
                                    byte[] last)
                            ? new AuthenticationSource.Step.Accept(
                                name, link.withCredential(grant), last)
                            : step));
      }
    }
    return null;
  }
}
