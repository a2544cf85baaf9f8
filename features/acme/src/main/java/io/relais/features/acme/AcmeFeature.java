package io.relais.features.acme;

import io.relais.api.AcmeStatus;
import io.relais.api.Role;
import io.relais.broker.settings.HostPort;
import io.relais.formats.tls.ClientTls;
import io.relais.node.FeatureFactory;
import io.relais.node.FileCheck;
import io.relais.node.config.AcmeConfiguration;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.context.ApiParts;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.EntryTester;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Stage;
import io.relais.node.feature.Trouble;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.http.Refusals;
import io.relais.rest.http.WebServer;
import io.relais.runtime.Threads;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Obtains and renews the certificate that is configured in the `acme` section.
///
/// Owner: the thread that starts and stops the node.
public final class AcmeFeature implements Feature, EntryTester {
  private static final AlarmKind FAILING = AlarmKind.critical("acme-failing");
  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

  public static final class Factory implements FeatureFactory<AcmeFeature> {
    @Override
    public AcmeFeature start(FeatureContext context) throws IOException {
      return new AcmeFeature(context);
    }

    @Override
    public Map<String, FileCheck.Reading> files(Configuration configuration) {
      AcmeConfiguration settings = configuration.acme();
      return settings == null ? Map.of() : Map.of("acme.ca", () -> tls(settings));
    }
  }

  private final FeatureContext context;
  private final List<Runnable> closers = new ArrayList<>();
  private final @Nullable AcmeCertificate certificate;

  private AcmeFeature(FeatureContext context) throws IOException {
    this.context = context;
    AcmeConfiguration settings = context.configuration().acme();
    // Create this even without an acme section. It registers the collections that contain secrets,
    // so that private keys left from an earlier configuration get encrypted.
    var documents = new AcmeDocuments(context.documents(), context.secrets());
    certificate = settings == null ? null : open(settings, documents);
    context.routes(this::addRoutes);
    context.alarms(List.of(FAILING), this::troubles);
  }

  private AcmeCertificate open(AcmeConfiguration settings, AcmeDocuments documents)
      throws IOException {
    ApiParts api = context.api();
    var http = new HttpSolver(context.documents(), api.catchUp()::awaitOthers);
    Path hook = settings.dnsHook();
    Solver solver = hook == null ? http : new DnsSolver(hook, settings.dnsWait());
    var opened =
        new AcmeCertificate(
            documents,
            settings,
            context.configuration().data(),
            new Authority(settings, tls(settings), solver),
            solver,
            api.questions()::others,
            context.clock());
    if (context.isIsolated()) {
      return opened; // a trial copy of a backup must not contact the CA
    }
    Worker renewal = Worker.virtual("acme", opened);
    closers.add(() -> renewal.closeAndWait(CLOSE_MAX));
    context.on(Stage.OPENING, renewal::start);
    if (hook == null) {
      WebServer challenges = listen(settings.bind(), api.refusals());
      var timer = Executors.newSingleThreadScheduledExecutor(Threads.light().factory());
      challenges.start(http, timer);
      closers.add(challenges::close);
      closers.add(timer::shutdownNow);
    }
    return opened;
  }

  private static SSLContext tls(AcmeConfiguration settings) throws IOException {
    return new ClientTls(settings.ca(), null, null).context();
  }

  private static WebServer listen(HostPort at, Refusals refusals) throws IOException {
    try {
      return new WebServer(new InetSocketAddress(at.host(), at.port()), null, refusals);
    } catch (IOException e) {
      throw new IOException(
          "acme.bind: cannot listen on %s: %s. Choose another port and forward port 80 to it, or use acme.dns-hook"
              .formatted(at, e.getMessage()),
          e);
    }
  }

  private void addRoutes(Operations operations) {
    operations
        .get("/api/v1/acme", Role.VIEWER, "Show the certificate obtained through ACME")
        .gives(AcmeStatus.class)
        .of(NodeScope.CHOSEN)
        .handler(
            unused ->
                certificate == null
                    ? new AcmeStatus(List.of(), null, null, null)
                    : certificate.status());
    operations
        .post(
            "/api/v1/acme/renew",
            Role.ADMINISTRATOR,
            "Order a certificate with a new private key now")
        .of(NodeScope.CHOSEN)
        .gives(AcmeStatus.class)
        .handler(this::renew);
  }

  private AcmeStatus renew(Call call) {
    if (certificate == null) {
      throw ApiException.conflict("This node has no acme section in its configuration file");
    }
    certificate.renewNow();
    context.api().audit().note(call, null, null);
    return certificate.status();
  }

  private List<Trouble> troubles() {
    String problem = certificate == null ? null : certificate.problem();
    return problem == null ? List.of() : List.of(new Trouble(FAILING, null, problem));
  }

  @Override
  public Runnable reconfigure(Configuration next) throws IOException {
    if (certificate == null
        && next.listeners().stream().anyMatch(ListenerConfiguration::usesAcme)) {
      throw new IOException("The acme section is new, so tls.acme needs a restart of the node");
    }
    return () -> {};
  }

  @Override
  public @Nullable String test(Object entry) throws IOException {
    if (entry instanceof ListenerConfiguration listener
        && listener.usesAcme()
        && context.configuration().acme() == null) {
      throw new IOException("tls.acme needs an acme section in the configuration file");
    }
    return null;
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
