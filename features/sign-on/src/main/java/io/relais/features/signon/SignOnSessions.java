package io.relais.features.signon;

import static io.relais.storage.ClusterFormats.FOURTH;
import static java.util.Objects.requireNonNull;

import io.relais.api.Role;
import io.relais.api.Session;
import io.relais.broker.access.JwtSource;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.SecretFields;
import io.relais.node.config.OidcConfiguration;
import io.relais.node.secrets.Secrets;
import io.relais.rest.ApiRouter;
import io.relais.rest.BearerTokens;
import io.relais.rest.Caller;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sessions of users who have signed in through an OpenID Connect provider. These users have no
/// account. Their role is derived from their groups and this node's configuration.
///
/// Owner: any thread. The sessions are kept in the store. Limits: [BearerTokens#SESSIONS_MAX] per
/// user.
final class SignOnSessions {
  /// The prefix of single sign-on tokens and of their IDs. No other kind of token contains a dot.
  static final String PREFIX = "sso.";

  private static final Logger LOG = LoggerFactory.getLogger(SignOnSessions.class);

  /// How long a session stays valid while it cannot be rechecked with the provider.
  static final Duration OUTAGE_MAX = Duration.ofMinutes(15);

  private static final int NAME_CHARS_MAX = 255;
  private static final int GROUPS_SHOWN_MAX = 20;

  /// A stored sign-on session.
  ///
  /// @param client the issuer and the OIDC client ID that the user signed in with
  /// @param groups the user's groups, limited to those that were mapped to a role at sign-in
  record Stored(
      String client, String subject, String name, List<String> groups, Instant expiresAt) {}

  /// The provider's latest information about the user of a session. It is not part of [Stored],
  /// because nodes of release 1.0.0 could not read a [Stored] with additional fields.
  ///
  /// @param checkedMillis when the user was last checked with the provider, by the store's clock
  record Grant(OidcProvider.Tokens tokens, List<String> groups, long checkedMillis) {
    Grant with(OidcProvider.Tokens next) {
      return new Grant(next, groups, checkedMillis);
    }

    Grant replace(SecretFields.Replacement replacement) {
      return with(
          new OidcProvider.Tokens(
              tokens.access() == null ? null : replacement.of(null, tokens.access()),
              tokens.refresh() == null ? null : replacement.of(null, tokens.refresh()),
              tokens.giveGroups()));
    }
  }

  final DocumentStore store;
  final DocumentCollection<Stored> sessions;
  final DocumentCollection<Grant> grants;
  private final OidcConfiguration settings;
  private final Clock clock;

  SignOnSessions(DocumentStore store, Secrets secrets, OidcConfiguration settings, Clock clock) {
    this.store = store;
    this.grants = secrets.collection("sso-grants", Grant.class, Grant::replace);
    this.sessions = new DocumentCollection<>(store, "sso-sessions", Stored.class);
    this.settings = settings;
    this.clock = clock;
  }

  Session open(OidcProvider.Person person) {
    Map<String, Object> claims = person.claims();
    String subject = String.valueOf(claims.get("sub"));
    String name = nameOf(settings, claims);
    List<String> groups = groupsOf(settings, claims);
    Role role = settings.roleOf(groups);
    if (role == null) {
      String reason =
          groups.isEmpty()
              ? "%s has no role, because the provider lists no group in the claim '%s'. Join a group, or check admin.oidc.groups-claim and scopes. Keycloak needs a Group Membership mapper"
                  .formatted(name, settings.groupsClaim())
              : "%s has no role, because admin.oidc lists none of the groups %s"
                  .formatted(
                      name, String.join(", ", groups.stream().limit(GROUPS_SHOWN_MAX).toList()));
      int more = groups.size() - GROUPS_SHOWN_MAX;
      throw ApiException.forbidden(more > 0 ? reason + " and " + more + " more" : reason);
    }
    Instant now = clock.instant();
    makeRoom(subject, now);
    String token = PREFIX + BearerTokens.random();
    var session =
        new Stored(
            clientOf(settings),
            subject,
            name,
            groupsWithRole(claims),
            now.plus(settings.sessionExpiry()));
    sessions.put(idOf(token), session);
    if (settings.recheck().isPositive() && person.tokens() == null) {
      LOG.warn(
          "Relais will not notice if the provider removes {}; add offline_access to admin.oidc.scopes",
          name);
    } else if (settings.recheck().isPositive() && store.hasFormat(FOURTH)) {
      grants.put(
          idOf(token),
          new Grant(requireNonNull(person.tokens()), session.groups, store.logTimeMillis()));
    }
    LOG.info("Single sign-on: {} (subject {}) is {}", name, subject, ApiRouter.label(role));
    return new Session(token, session.expiresAt, role, false);
  }

  List<String> groupsWithRole(Map<String, Object> claims) {
    if (isUnverified(settings, claims)) {
      return List.of();
    }
    return groupsOf(settings, claims).stream()
        .filter(group -> settings.roleOf(List.of(group)) != null)
        .distinct()
        .toList();
  }

  private static String nameOf(OidcConfiguration settings, Map<String, Object> claims) {
    for (String claim : List.of(settings.usernameClaim(), "email", "sub")) {
      if (JwtSource.claim(claims, claim) instanceof String name
          && !name.isBlank()
          && name.length() <= NAME_CHARS_MAX) {
        return name.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
      }
    }
    throw ApiException.forbidden(
        "The name from the provider is missing or longer than %d characters"
            .formatted(NAME_CHARS_MAX));
  }

  private static boolean isUnverified(OidcConfiguration settings, Map<String, Object> claims) {
    return settings.groupsClaim().equals("email")
        && !String.valueOf(claims.get("email_verified")).equals("true");
  }

  private static List<String> groupsOf(OidcConfiguration settings, Map<String, Object> claims) {
    if (isUnverified(settings, claims)) {
      throw ApiException.forbidden("The provider has not verified your email address");
    }
    Collection<?> groups =
        switch (JwtSource.claim(claims, settings.groupsClaim())) {
          case List<?> list -> list;
          // Zitadel sends a map whose keys are the role names
          case Map<?, ?> byName -> byName.keySet();
          case String group -> List.of(group);
          case null, default -> List.of();
        };
    return groups.stream().filter(Objects::nonNull).map(Object::toString).toList();
  }

  /// Removes expired sessions, and also this user's oldest sessions if the user has too many.
  private void makeRoom(String subject, Instant now) {
    var all = sessions.all().entrySet();
    sessions.dropAll(
        Stream.concat(
                all.stream().filter(entry -> !now.isBefore(entry.getValue().expiresAt)),
                all.stream()
                    .filter(entry -> entry.getValue().subject.equals(subject))
                    .sorted(
                        Map.Entry.comparingByValue(
                            Comparator.comparing(Stored::expiresAt).reversed()))
                    .skip(BearerTokens.SESSIONS_MAX - 1))
            .map(Map.Entry::getKey)
            .toList());
  }

  private static String clientOf(OidcConfiguration settings) {
    return settings.issuer() + " " + settings.clientId();
  }

  private static String idOf(String token) {
    return PREFIX + BearerTokens.hash(token);
  }

  /// Returns the caller for a token, or null if it has no valid session. The name gets a suffix so
  /// that it cannot be mistaken for an account, because users may choose their own name at the
  /// provider.
  @Nullable Caller caller(String token) {
    String id = idOf(token);
    Stored session = sessions.get(id);
    Grant grant = grants.get(id);
    if (session == null
        || hasExpired(session)
        || !isOwn(session)
        || (grant != null && isOverdue(grant, OUTAGE_MAX))) {
      return null;
    }
    Role role = settings.roleOf(grant == null ? session.groups : grant.groups);
    return role == null
        ? null
        : new Caller(session.name + " (SSO)", role, id, false, session.expiresAt, null, null);
  }

  boolean hasExpired(Stored session) {
    return !clock.instant().isBefore(session.expiresAt);
  }

  /// Whether the session belongs to the issuer and the client ID that this node is configured with.
  boolean isOwn(Stored session) {
    return session.client.equals(clientOf(settings));
  }

  boolean isOverdue(Grant grant, Duration grace) {
    return settings.recheck().isPositive()
        && store.logTimeMillis() - grant.checkedMillis >= settings.recheck().plus(grace).toMillis();
  }

  void end(String tokenId) {
    sessions.drop(tokenId);
    grants.drop(tokenId);
  }

  String nameOf(OidcProvider.Person person) {
    return nameOf(settings, person.claims());
  }
}
