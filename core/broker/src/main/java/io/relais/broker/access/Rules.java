package io.relais.broker.access;

import io.relais.broker.access.Rule.Effect;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.Mount;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.SessionRights;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A list of access rules. The first rule that applies decides. If none applies, the request is
/// denied, unless there are no rules at all. Rules for connecting and rules for topics are
/// evaluated separately, so a list without connect rules lets every client connect. Clients on the
/// same machine as the broker may read `$SYS` and `$events`. Other clients need a rule that allows
/// it.
///
/// A rule allows a subscription only if it covers the subscription's whole filter. If another rule
/// denies a part of the filter, the subscription is allowed, but each message is checked when it is
/// delivered.
///
/// Owner: immutable, so any thread may use it.
public final class Rules implements Policy {
  /// An access rule with its filter parsed in advance.
  ///
  /// @param forAll the rule with its parsed filter, or null if the filter contains `%u` or `%c`,
  ///   and so differs for each client
  private record Prepared(Rule rule, int position, @Nullable Applied forAll) {
    /// @return null if the rule does not apply to this client
    @Nullable Applied to(Client client, @Nullable String commonName, Set<String> groups) {
      return rule.appliesTo(client, commonName, groups) ? withNamesOf(client) : null;
    }

    @Nullable Applied withNamesOf(Client client) {
      if (forAll != null) {
        return forAll;
      }
      FilterPattern pattern = FilterPattern.of(rule.filter(), client);
      return pattern == null ? null : new Applied(rule, position, pattern);
    }
  }

  /// Trying this many rules costs no more than a search in the index.
  private static final int UNINDEXED_MAX = 8;

  private final List<Prepared> rules;
  private final @Nullable RuleIndex index;
  private final boolean usesCertificateNames;
  private final boolean usesGroups;
  private final boolean usesAddresses;
  private final @Nullable Rules written; // see `restrictedTo`
  private final boolean denyByDefault;
  private final boolean hasConnectRules; // whether there is at least one connect rule
  private final boolean hasTopicRules;
  private volatile @Nullable PossibleRights possible; // a cache, because few rules need it

  public Rules(List<Rule> rules) {
    this(rules, false, null);
  }

  private Rules(List<Rule> rules, boolean denyByDefault, @Nullable Rules written) {
    this.written = written;
    this.denyByDefault = denyByDefault;
    this.rules = IntStream.range(0, rules.size()).mapToObj(i -> prepared(rules.get(i), i)).toList();
    this.index = rules.size() > UNINDEXED_MAX ? new RuleIndex(rules) : null;
    this.usesCertificateNames = rules.stream().anyMatch(rule -> rule.certificateName() != null);
    this.usesGroups = rules.stream().anyMatch(rule -> rule.group() != null);
    this.usesAddresses =
        rules.stream().anyMatch(rule -> rule.action().isSubscribe() && rule.address() != null);
    this.hasConnectRules = rules.stream().anyMatch(Rule::isConnectRule);
    this.hasTopicRules = !rules.stream().allMatch(Rule::isConnectRule);
  }

  /// Returns rules that deny everything they do not allow, even if the list is empty. They also
  /// deny `$SYS` to clients on the same machine.
  static Rules only(List<Rule> rules) {
    return new Rules(rules, true, null);
  }

  /// Returns stricter rules for one node. The store's [SessionRights] still follow these rules,
  /// because only what somebody has written may delete messages.
  public Rules restrictedTo(List<Rule> stricter) {
    return new Rules(stricter, denyByDefault, this);
  }

  private static Prepared prepared(Rule rule, int position) {
    return new Prepared(
        rule,
        position,
        FilterPattern.namesClients(rule.filter())
            ? null
            : new Applied(rule, position, FilterPattern.of(rule.filter())));
  }

  @Override
  public Verdict mayConnect(Client client, Consumer<Verdict> later) {
    return onConnect(client).allowed() ? Verdict.ALLOW : Verdict.DENY;
  }

  @Override
  public Verdict mayPublish(
      Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
    return forClient(client).mayPublish(client, topic, qos, retain, later);
  }

  @Override
  public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
    return forClient(client).maySubscribe(client, filter, qos, later);
  }

  @Override
  public Policy forClient(Client client) {
    String commonName = usesCertificateNames ? client.commonName() : null;
    Set<String> groups = usesGroups ? client.groups() : Set.of();
    List<Applied> applied = new ArrayList<>();
    for (Prepared prepared : rules) {
      Applied appliedRule =
          prepared.rule.isConnectRule() ? null : prepared.to(client, commonName, groups);
      if (appliedRule != null) {
        applied.add(appliedRule);
      }
    }
    return new OfClient(
        this,
        applied.toArray(Applied[]::new),
        !hasTopicRules && !denyByDefault,
        client.isLocal() && !denyByDefault);
  }

  public List<Rule> rules() {
    return rules.stream().map(Prepared::rule).toList();
  }

  public boolean usesGroups() {
    return usesGroups;
  }

  /// Whether a rule for subscribing has an address.
  boolean usesAddresses() {
    return usesAddresses;
  }

  /// Returns what a client may read, in the form that the store needs. If the client's address is
  /// unresolved, the result allows what the client could read from any address. If no rule names
  /// its listener, which may have been renamed, the same applies to listeners.
  SessionRights rightsOf(
      String login,
      Client client,
      @Nullable String commonName,
      Collection<SubscriptionFilter> filters) {
    if (written != null) {
      return written.rightsOf(login, client, commonName, filters);
    }
    boolean isOnAnyListener =
        rules.stream().noneMatch(prepared -> client.listener().equals(prepared.rule.listener()));
    boolean isAnywhere =
        client.address() instanceof InetSocketAddress internet && internet.isUnresolved();
    Set<String> groups = usesGroups ? client.groups() : Set.of();
    List<Applied> applied = new ArrayList<>();
    for (Prepared prepared : rules) {
      Rule rule = prepared.rule;
      boolean allows = rule.effect() == Effect.ALLOW;
      boolean applies =
          rule.action().isSubscribe()
              && rule.appliesToIdentity(client, commonName, groups)
              && ((allows && isAnywhere) || rule.appliesToAddress(client))
              && ((allows && isOnAnyListener) || rule.appliesToListener(client));
      Applied named = applies ? prepared.withNamesOf(client) : null;
      if (named != null) {
        applied.add(named);
      }
    }
    boolean isOpen = !hasTopicRules && !denyByDefault;
    var policy = new OfClient(this, applied.toArray(Applied[]::new), isOpen, true);
    if (StoredRights.affectedBy(filters).stream().allMatch(f -> policy.allowsAll(client, f))) {
      return new SessionRights(login, List.of(), false);
    }
    List<String> stored = new ArrayList<>();
    for (Applied candidate : applied) {
      String filter = candidate.pattern.asFilter();
      if (filter != null) {
        stored.add(SessionRights.rule(candidate.rule.effect() == Effect.ALLOW, filter));
      }
    }
    return new SessionRights(login, stored, !isOpen);
  }

  PossibleRights possibleRights() {
    if (written != null) {
      return written.possibleRights();
    }
    PossibleRights known = possible;
    if (known == null) {
      known = new PossibleRights(rules());
      possible = known;
    }
    return known;
  }

  /// Whether a rule allows a filter, but an earlier rule denies some of its topics to the client.
  public boolean deniesPartOf(Client client, String filter) {
    List<FilterPattern> allowed = new ArrayList<>();
    boolean deniesPart = false;
    for (Applied candidate : ((OfClient) forClient(client)).applied) {
      if (candidate.decidesSubscribe(filter, 0)) {
        return deniesPart && candidate.verdict() == Verdict.ALLOW;
      }
      if (candidate.deniesPartOf(filter)) {
        String part = candidate.pattern.asFilter();
        deniesPart |= part != null && allowed.stream().noneMatch(a -> a.coversFilter(part));
      } else if (candidate.rule.action().isSubscribe() && candidate.verdict() == Verdict.ALLOW) {
        allowed.add(candidate.pattern);
      }
    }
    return false;
  }

  /// Whether a filter is for `$SYS` or `$events`.
  public static boolean isOfTheBroker(String given) {
    String filter = Mount.withoutReserved(given);
    return filter.startsWith("$SYS/")
        || filter.startsWith("$events/")
        || filter.equals("$SYS")
        || filter.equals("$events");
  }

  /// The decision and its reason.
  ///
  /// @param index the index of the rule that decided, or -1 if no rule did
  public record Decision(boolean allowed, int index) {}

  /// Whether a client may connect with its client ID.
  public Decision onConnect(Client client) {
    if (!hasConnectRules) {
      return new Decision(true, -1);
    }
    int index = first(client, candidate -> candidate.rule.isConnectRule());
    return new Decision(index >= 0 && rules.get(index).rule.effect() == Effect.ALLOW, index);
  }

  /// Whether a connect rule binds the client's ID to its user or its certificate. A prefix such as
  /// `sensor-*` does not bind the ID if a rule binds the ID to the other user too.
  ///
  /// @param other the user who has the client ID now: empty for a nameless client, null if unknown
  public boolean bindsClientId(Client client, @Nullable String other) {
    if (!hasConnectRules) {
      return false;
    }
    String commonName = usesCertificateNames ? client.commonName() : null;
    Set<String> groups = usesGroups ? client.groups() : Set.of();
    boolean hasPrefix = false;
    boolean isShared = other == null;
    for (Prepared prepared : rules) {
      Rule rule = prepared.rule;
      String pattern = bindingPattern(rule);
      if (pattern == null) {
        continue;
      }
      if (rule.appliesTo(client, commonName, groups)) {
        if (ClientIdPattern.isExact(pattern)) {
          return true;
        }
        hasPrefix = true;
      }
      isShared |=
          other != null
              && mayApplyTo(rule, other)
              && ClientIdPattern.matches(pattern, client.ownId(), other);
    }
    return hasPrefix && !isShared;
  }

  /// Returns the client IDs that a rule gives to a particular user or certificate, or null if it is
  /// another kind of rule.
  private static @Nullable String bindingPattern(Rule rule) {
    String pattern = rule.clientId();
    if (!rule.isConnectRule()
        || rule.effect() != Effect.ALLOW
        || pattern == null
        || ClientIdPattern.allowsAny(pattern)) {
      return null;
    }
    boolean hasName =
        (rule.username() != null && !rule.username().isEmpty()) || rule.certificateName() != null;
    return hasName || ClientIdPattern.namesUser(pattern) ? pattern : null;
  }

  /// Whether a rule can apply to a user, of whom only the name is known.
  private static boolean mayApplyTo(Rule rule, String username) {
    String name = rule.username() != null ? rule.username() : rule.certificateName();
    return name == null || name.equals(username);
  }

  /// Whether a client may publish.
  public Decision onPublish(Client client, String topic, int qos, boolean retain) {
    String effectiveTopic = DelayedTopic.inner(topic);
    int index = first(client, candidate -> candidate.decidesPublish(effectiveTopic, qos, retain));
    Verdict verdict = forClient(client).mayPublish(client, topic, qos, retain, later -> {});
    return new Decision(verdict == Verdict.ALLOW, index);
  }

  /// Whether a client may subscribe.
  public Decision onSubscribe(Client client, String filter, int qos) {
    int index = first(client, candidate -> candidate.decidesSubscribe(filter, qos));
    Verdict verdict = forClient(client).maySubscribe(client, filter, qos, later -> {});
    return new Decision(verdict == Verdict.ALLOW, index);
  }

  /// Whether the setting `authorization.wide-filters: narrow` would accept a subscription that the
  /// access rules deny. The client then receives only the topics that it may read. This applies
  /// only if the filter is denied because of its topics, not its QoS. The filter must also have no
  /// prefix. With `$share`, the client would be assigned messages that it may not read, and the
  /// other subscribers would miss them. With `$exclusive`, it would lock out other subscribers.
  ///
  /// @param policy the rules, or the result of [#forClient]
  public static boolean narrows(Policy policy, Client client, SubscriptionFilter filter) {
    return filter.kind() == SubscriptionFilter.Kind.PLAIN
        && policy.maySubscribe(client, filter.filter(), 0, later -> {}) == Verdict.DENY;
  }

  /// Finds a rule that denies a part of an allowed subscription.
  ///
  /// @param whole the decision for the whole subscription
  /// @return the index of that rule, or -1 if there is none
  public int heldBackBy(Client client, String filter, Decision whole) {
    int index = first(client, candidate -> candidate.deniesPartOf(filter));
    // The first matching rule decides, so a deny rule has no effect if it comes after the rule that
    // allows the whole subscription.
    return whole.index() >= 0 && index > whole.index() ? -1 : index;
  }

  private int first(Client client, Predicate<Applied> decides) {
    String commonName = client.commonName();
    Set<String> groups = client.groups();
    for (int i = 0; i < rules.size(); i++) {
      Applied candidate = rules.get(i).to(client, commonName, groups);
      if (candidate != null && decides.test(candidate)) {
        return i;
      }
    }
    return -1;
  }

  /// A rule that applies to a client, with the client's user name and ID inserted into its filter.
  ///
  /// @param position the rule's index in the whole list
  private record Applied(Rule rule, int position, FilterPattern pattern) {
    Verdict verdict() {
      return rule.effect() == Effect.ALLOW ? Verdict.ALLOW : Verdict.DENY;
    }

    boolean decidesPublish(String topic, int qos, boolean retain) {
      return rule.action().isPublish()
          && qos <= rule.qosMax()
          && (rule.retain() == null || rule.retain() == retain)
          && pattern.matches(topic);
    }

    boolean deniesPartOf(String filter) {
      return rule.action().isSubscribe()
          && rule.effect() == Effect.DENY
          && pattern.overlaps(filter);
    }

    boolean decidesSubscribe(String filter, int qos) {
      return rule.action().isSubscribe() && qos <= rule.qosMax() && pattern.coversFilter(filter);
    }
  }

  /// The rules that apply to one client.
  private record OfClient(Rules all, Applied[] applied, boolean open, boolean local)
      implements Policy {
    @Override
    public boolean isOpen() {
      return open && local;
    }

    @Override
    public boolean isStable() {
      return true;
    }

    @Override
    public Verdict mayConnect(Client client, Consumer<Verdict> later) {
      return all.mayConnect(client, later);
    }

    @Override
    public Verdict mayPublish(
        Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
      String effectiveTopic = DelayedTopic.inner(topic);
      Applied deciding =
          firstFor(
              effectiveTopic, candidate -> candidate.decidesPublish(effectiveTopic, qos, retain));
      if (deciding != null) {
        return deciding.verdict();
      }
      return open ? Verdict.ALLOW : Verdict.DENY;
    }

    /// @param decides is true only for rules whose filter matches the topic
    private @Nullable Applied firstFor(String topic, Predicate<Applied> decides) {
      RuleIndex index = all.index;
      if (index == null || applied.length <= UNINDEXED_MAX || !RuleIndex.covers(topic)) {
        for (Applied candidate : applied) {
          if (decides.test(candidate)) {
            return candidate;
          }
        }
        return null;
      }
      int[] first = {applied.length};
      index.forEach(topic, positions -> first[0] = firstAmong(positions, first[0], decides));
      return first[0] < applied.length ? applied[first[0]] : null;
    }

    /// @return the index in `applied` of the first deciding rule among `positions`, or `end` if
    ///   there is none before that index
    private int firstAmong(int[] positions, int end, Predicate<Applied> decides) {
      int at = 0;
      for (int position : positions) {
        at = indexFrom(position, at, end);
        if (at == end || (applied[at].position == position && decides.test(applied[at]))) {
          return at;
        }
      }
      return end;
    }

    /// Searches `applied` between two indexes for the first rule at or after a position.
    private int indexFrom(int position, int from, int end) {
      int low = from;
      int high = end;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (applied[middle].position < position) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    @Override
    public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
      for (Applied candidate : applied) {
        if (candidate.decidesSubscribe(filter, qos)) {
          return candidate.verdict();
        }
      }
      return defaultVerdict(filter);
    }

    /// Whether the client may read all topics that a filter matches.
    boolean allowsAll(Client client, String filter) {
      return maySubscribe(client, filter, 0, later -> {}) == Verdict.ALLOW
          && !checksDelivery(client, filter);
    }

    private Verdict defaultVerdict(String filter) {
      return (isOfTheBroker(filter) ? local : open) ? Verdict.ALLOW : Verdict.DENY;
    }

    @Override
    public boolean checksDelivery(Client client, String filter) {
      for (Applied candidate : applied) {
        if (candidate.deniesPartOf(filter)) {
          return true;
        }
      }
      return false;
    }

    @Override
    public boolean mayReceive(Client client, String topic) {
      Applied deciding =
          firstFor(
              topic,
              candidate ->
                  candidate.rule.action().isSubscribe() && candidate.pattern.matches(topic));
      return (deciding == null ? defaultVerdict(topic) : deciding.verdict()) == Verdict.ALLOW;
    }
  }
}
