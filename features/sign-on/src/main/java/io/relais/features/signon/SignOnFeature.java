package io.relais.features.signon;

import io.relais.api.Session;
import io.relais.api.SingleSignOnCode;
import io.relais.api.SingleSignOnStart;
import io.relais.broker.access.FairBudget;
import io.relais.broker.control.FieldCheck;
import io.relais.formats.tls.ClientTls;
import io.relais.node.FeatureFactory;
import io.relais.node.FileCheck;
import io.relais.node.config.Configuration;
import io.relais.node.config.OidcConfiguration;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.Feature;
import io.relais.node.feature.SessionProvider;
import io.relais.node.feature.Stage;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets users sign in to the API through the provider that is configured in `admin.oidc`.
///
/// Owner: any thread. Limits: [#WAITING_MAX] callers waiting for the provider.
public final class SignOnFeature implements Feature, SessionProvider {
  private static final Logger LOG = LoggerFactory.getLogger(SignOnFeature.class);
  private static final int WAITING_MAX = 64;
  private static final int LOGGED_MAX = 20;

  public static final class Factory implements FeatureFactory<SignOnFeature> {
    @Override
    public SignOnFeature start(FeatureContext context) throws IOException {
      return new SignOnFeature(context);
    }

    @Override
    public Map<String, FileCheck.Reading> files(Configuration configuration) {
      OidcConfiguration settings = configuration.admin().oidc();
      return settings == null
          ? Map.of()
          : Map.of("admin.oidc.ca", new ClientTls(settings.ca(), null, null)::context);
    }
  }

  private record Configured(
      String name,
      HttpTransport transport,
      OidcProvider provider,
      SignOnSessions sessions,
      Worker rechecks) {}

  private interface Request<T> {
    T of(Configured configured) throws InterruptedException;
  }

  private final @Nullable Configured configured;
  private final FairBudget waiting = new FairBudget(WAITING_MAX);
  private final Supplier<AuditLog> audit;
  private final Interval warnings;
  private final Set<String> logged = new HashSet<>(); // failures logged in the current minute

  private SignOnFeature(FeatureContext context) throws IOException {
    // An isolated node runs a restored backup for testing. Sign-on is disabled there, because it
    // would use up the refresh tokens that the real node still needs.
    OidcConfiguration settings =
        context.isIsolated() ? null : context.configuration().admin().oidc();
    Clock clock = context.clock();
    audit = () -> context.api().audit();
    if (settings == null) {
      configured = null;
    } else {
      var transport = new HttpTransport(settings);
      var provider = new OidcProvider(settings, transport, clock);
      var sessions = new SignOnSessions(context.documents(), context.secrets(), settings, clock);
      Worker rechecks =
          Worker.virtual(
              "sign-on", new Rechecks(sessions, provider::recheck, settings.recheck(), clock));
      context.on(Stage.OPENING, rechecks::start);
      configured = new Configured(settings.name(), transport, provider, sessions, rechecks);
    }
    warnings = new Interval(clock, Duration.ofMinutes(1));
    context.routes(this::addTo);
  }

  private void addTo(Operations operations) {
    operations
        .open("POST", "/api/v1/session/sso/start", "Start signing in with OpenID Connect")
        .query(
            "again",
            boolean.class,
            "Make the provider prompt you, even if you are already signed in there")
        .gives(SingleSignOnStart.class)
        .changes(Operation.Change.NONE)
        .handler(call -> callProvider(call, oidc -> oidc.provider.start(call.flag("again"))));
    operations
        .open("POST", "/api/v1/session/sso", "Sign in with the provider's authorization code")
        .query(
            "error",
            String.class,
            "The error that the provider sent instead of a code. The response and the log explain how to fix it")
        .takes(SingleSignOnCode.class)
        .gives(Session.class)
        .changes(Operation.Change.SHARED)
        .handler(this::signInWithCode);
  }

  private Session signInWithCode(Call call) throws InterruptedException {
    String error = call.query("error");
    if (error != null) {
      return callProvider(
          call,
          unused -> {
            throw ApiException.unauthorized(ProviderEndpoints.explain(error));
          });
    }
    SingleSignOnCode given = call.body(SingleSignOnCode.class);
    var check = new FieldCheck();
    String code = check.present("code", given.code(), "");
    String verifier = check.present("verifier", given.verifier(), "");
    check.throwIfAny();
    return callProvider(
        call,
        oidc -> {
          OidcProvider.Person person = oidc.provider.signIn(code, verifier);
          Session session = oidc.sessions.open(person);
          audit.get().noteSignIn(call, oidc.sessions.nameOf(person));
          return session;
        });
  }

  private <T> T callProvider(Call call, Request<T> request) throws InterruptedException {
    if (configured == null) {
      throw ApiException.notFound("This node has no single sign-on; set admin.oidc");
    }
    String address = call.exchange().addressBlock();
    if (!waiting.take(address, 1)) {
      throw ApiException.unavailable("Too many sign-ins are waiting; try again");
    }
    try {
      return request.of(configured);
    } catch (ApiException e) {
      logThrottled(e);
      throw e;
    } finally {
      waiting.giveBack(address, 1);
    }
  }

  /// Logs each distinct failure at most once per minute, because unauthenticated callers can cause
  /// failures.
  private synchronized void logThrottled(ApiException failure) {
    String reason = String.valueOf(failure.problem().detail());
    if (warnings.tryStart()) {
      logged.clear();
    }
    if (logged.size() < LOGGED_MAX && logged.add(reason)) {
      LOG.warn("Single sign-on has failed: {}", reason);
    }
  }

  @Override
  public @Nullable String name() {
    return configured == null ? null : configured.name;
  }

  @Override
  public boolean owns(String token) {
    return token.startsWith(SignOnSessions.PREFIX);
  }

  @Override
  public @Nullable Caller caller(String token) {
    return configured == null ? null : configured.sessions.caller(token);
  }

  @Override
  public void signOut(String tokenId) {
    if (configured != null) {
      configured.sessions.end(tokenId);
    }
  }

  @Override
  public void close() {
    if (configured != null) {
      configured.rechecks.close();
      configured.transport.close();
    }
  }
}
