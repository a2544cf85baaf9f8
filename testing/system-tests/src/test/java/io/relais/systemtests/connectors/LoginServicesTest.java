package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.connectors.DirectoriesTest.login;
import static io.relais.systemtests.connectors.Flows.keys;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import io.relais.formats.tls.ClientTls;
import io.relais.protocol.Packet;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Clients;
import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests logins against fakes of Active Directory, a token issuer and an HTTP service, and logins
/// with expensive password hashes.
class LoginServicesTest {
  @TempDir Path folder;
  private final AtomicInteger binds = new AtomicInteger();

  private InMemoryDirectoryServer directory() throws Exception {
    var settings = new InMemoryDirectoryServerConfig("dc=example");
    settings.setSchema(null);
    settings.setListenerConfigs(
        InMemoryListenerConfig.createLDAPConfig("ldap", InetAddress.getLoopbackAddress(), 0, null));
    settings.addInMemoryOperationInterceptor(
        new InMemoryOperationInterceptor() {
          @Override
          public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind) {
            binds.incrementAndGet();
            if (bind.getRequest().getBindDN().equalsIgnoreCase("ann@example")) {
              bind.setRequest(
                  new SimpleBindRequest(
                      "cn=Ann,dc=example", bind.getRequest().getPassword().stringValue()));
            }
          }
        });
    var server = new InMemoryDirectoryServer(settings);
    server.add("dn: dc=example", "objectClass: domain");
    server.add(
        "dn: cn=Ann,dc=example",
        "objectClass: user",
        "uid: ann",
        "sAMAccountName: ann",
        "userPassword: secret");
    server.startListening();
    return server;
  }

  @Test
  void a_user_binds_with_its_domain() throws Exception {
    try (var server = directory();
        var relais =
            EmbeddedRelais.start(
                keys(
                    "authentication.ldap. url=ldap://127.0.0.1:%d timeout=30s user-dn=${username}@example",
                    server.getListenPort()))) {
      assertThat(login(relais, "ann", "secret")).isEqualTo(ReasonCode.SUCCESS);
      assertThat(List.of(login(relais, "ann", "wrong"), login(relais, "ANN", "secret")))
          .containsOnly(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    }
  }

  @Test
  void a_refused_service_password_is_not_sent_again_until_it_changes() throws Exception {
    Path file = Files.writeString(folder.resolve("password"), "old");
    try (var server = directory();
        var relais =
            EmbeddedRelais.start(
                keys(
                    "authentication.ldap. url=ldap://127.0.0.1:%d timeout=30s base-dn=dc=example username=cn=Ann,dc=example password-file=%s",
                    server.getListenPort(), file))) {
      for (int i = 0; i < 5; i++) {
        assertThat(login(relais, "ann", "secret")).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
      }
      assertThat(binds).hasValue(1);

      Files.writeString(file, "secret");

      assertThat(login(relais, "ann", "secret")).isEqualTo(ReasonCode.SUCCESS);
    }
  }

  @Test
  void logins_work_with_a_private_ca_a_malformed_jwk_nested_claims_and_custom_headers()
      throws Exception {
    Certificates files = Certificates.make(folder);
    var key = new ECKeyGenerator(Curve.P_256).generate();
    var token =
        new SignedJWT(
            new JWSHeader(JWSAlgorithm.ES256),
            JWTClaimsSet.parse(
                Api.json(
                    "{'sub': 'ann', 'aud': 'mqtt', 'exp': 4000000000, 'realm_access': {'roles': ['night', null]}}")));
    token.sign(new ECDSASigner(key));
    var tls = new ClientTls(null, files.certificate(), files.key()).context();
    String body = Api.json("{'result': '%s', 'keys': [{'kty': 'EC', 'crv': 'new'}, 7, %s]}");
    FakeHttpServer.Handler handler =
        request -> new Response(200, body.formatted(request.header("X-Result"), key.toPublicJWK()));
    try (var service = new FakeHttpServer(tls).on("/", handler);
        var relais =
            EmbeddedRelais.start(
                keys(
                    """
    authentication.jwt. jwks=%1$s audience=mqtt ca=%2$s groups-claim=realm_access.roles
    authentication.http. url=%1$s ca=%2$s timeout=30s headers.0.name=X-Result headers.0.value=allow
    authorization.rules.0. effect=allow action=all filter=a group=night
    """,
                    service.url(), files.authority()))) {
      var ann = relais.clients().open(MQTT_5).timeout(ProcessCluster.TIMEOUT);
      ann.connect("ann", options -> options.username("ann").password(token.serialize()));
      ann.sendPublish("a", "1", 1, 1);

      assertThat(ann.expect(Packet.Puback.class).reason().isError()).isFalse();
      assertThat(login(relais, "bob", "any")).isEqualTo(ReasonCode.SUCCESS);
    }
  }

  @Test
  @Tag("faults")
  void users_whose_hashes_together_exceed_the_heap_log_in_at_once() throws IOException {
    List<String> lines = new ArrayList<>();
    for (int lanes = 1; lanes <= 4; lanes++) {
      var generator = new Argon2BytesGenerator();
      generator.init(
          new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
              .withMemoryAsKB(40_960)
              .withIterations(1)
              .withParallelism(lanes)
              .withSalt(new byte[9])
              .build());
      byte[] hash = new byte[24];
      generator.generateBytes("secret".getBytes(UTF_8), hash);
      lines.add(
          "u%1$d:$argon2id$v=19$m=40960,t=1,p=%1$d$AAAAAAAAAAAA$%2$s"
              .formatted(lanes, Base64.getEncoder().encodeToString(hash)));
    }
    try (var relais =
        RelaisProcess.start(
            Map.of("_JAVA_OPTIONS", "-Xmx128m"),
            "authentication.password-file=" + Files.write(folder.resolve("users"), lines))) {

      try (var clients = new Clients(relais)) {
        var waiting =
            Stream.of("u1", "u2", "u3", "u4")
                .map(
                    name ->
                        clients
                            .open(MQTT_5)
                            .sendConnect(
                                name, options -> options.username(name).password("secret")))
                .toList();

        assertThat(waiting)
            .map(socket -> socket.expect(Packet.Connack.class, ProcessCluster.TIMEOUT).reason())
            .containsOnly(ReasonCode.SUCCESS);
      }
    }
  }
}
