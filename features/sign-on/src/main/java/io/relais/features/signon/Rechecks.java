package io.relais.features.signon;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.control.SecretFields;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically rechecks every signed-in user with the provider. Only the leader does this, because
/// a refresh token may be single-use.
///
/// Owner: the `relais-sign-on` thread.
final class Rechecks implements Worker.Task {
  private static final Logger LOG = LoggerFactory.getLogger(Rechecks.class);

  /// Fetches the current claims of a user from the provider, as [OidcProvider#recheck] does.
  interface Provider {
    @Nullable Map<String, Object> recheck(
        String subject, OidcProvider.Tokens tokens, Consumer<OidcProvider.Tokens> onRotated)
        throws InterruptedException;
  }

  private final SignOnSessions all;
  private final Provider provider;
  private final Duration period;
  private final Interval warnings;

  Rechecks(SignOnSessions signOn, Provider provider, Duration recheck, Clock clock) {
    this.all = signOn;
    this.provider = provider;
    period = Duration.ofSeconds(Math.clamp(recheck.toSeconds() / 4, 1, 60));
    warnings = new Interval(clock, Duration.ofMinutes(5));
  }

  @Override
  public Duration step() throws InterruptedException {
    for (String id : all.grants.ids()) {
      try {
        if (all.store.leads() && all.store.hasQuorum()) {
          visit(id);
        }
      } catch (ApiException e) {
        if (warnings.tryStart()) {
          LOG.warn(
              "Cannot check single sign-on sessions, so they will stop working after {} minutes: {}",
              SignOnSessions.OUTAGE_MAX.toMinutes(),
              e.getMessage());
        }
      }
    }
    return period;
  }

  private void visit(String id) throws InterruptedException {
    SignOnSessions.Stored session = all.sessions.get(id);
    SignOnSessions.Grant grant = all.grants.get(id);
    if (session == null || grant == null || all.hasExpired(session)) {
      all.end(id);
    } else if (all.isOwn(session) && all.isOverdue(grant, Duration.ZERO)) {
      String reason = reasonToEnd(id, session.subject(), grant);
      if (reason != null) {
        all.end(id);
        LOG.info("Single sign-on: the session of {} has ended. {}", session.name(), reason);
      }
    }
  }

  private @Nullable String reasonToEnd(String id, String subject, SignOnSessions.Grant grant)
      throws InterruptedException {
    if (SecretFields.isMissing(grant.tokens().access())
        || SecretFields.isMissing(grant.tokens().refresh())) {
      return "The encryption key for its token is missing";
    }
    Map<String, Object> claims;
    try {
      claims =
          provider.recheck(subject, grant.tokens(), next -> all.grants.put(id, grant.with(next)));
    } catch (ProviderEndpoints.RevokedException e) {
      return e.getMessage();
    }
    List<String> groups = claims == null ? grant.groups() : all.groupsWithRole(claims);
    if (groups.isEmpty()) {
      return "The provider no longer lists any group that has a role";
    }
    all.grants.put(
        id,
        new SignOnSessions.Grant(
            requireNonNullElse(all.grants.get(id), grant).tokens(),
            groups,
            all.store.logTimeMillis()));
    return null;
  }
}
