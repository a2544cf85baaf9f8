package io.relais.cli.mosquitto;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.listener.ProxyTls;
import io.relais.broker.settings.ClientCertificate;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.broker.settings.QueueFull;
import io.relais.broker.settings.Transport;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.config.RuleConfiguration;
import io.relais.node.config.StoreKind;
import io.relais.node.config.TlsConfiguration;
import io.relais.node.config.UsernameFrom;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationLoader.Sources;
import io.relais.plugins.bridge.BridgeSettings;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MosquittoImportTest {
  @TempDir private Path folder;

  private Path file(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content.replace("DIR", folder.toString()));
  }

  private Imported imported(String conf) throws IOException {
    return MosquittoImport.of(file("mosquitto.conf", conf), folder.resolve("relais.yaml"));
  }

  /// Loads the imported configuration, and fails unless `relais config check` would accept it.
  private Configuration checked(Imported imported) throws IOException {
    Path yaml = file("relais.yaml", imported.yaml());
    return ConfigurationLoader.load(new Sources(yaml, Map.of(), List.of(), List.of()))
        .configuration();
  }

  private List<String> notes(Imported imported) {
    return imported.notes().stream()
        .map(note -> note.toString().replace(folder.toString(), "DIR"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "'', , 100000, 268435456",
    "max_queued_messages 0, , 100000000, 268435456",
    "max_queued_messages -1;max_queued_bytes 0, , 100000000, 1125899906842624",
    "max_queued_messages 500, DROP_OLDEST, 500, 1125899906842624",
    "max_queued_bytes 5000, DROP_OLDEST, 100000000, 5000",
    "max_queued_messages 0;max_queued_bytes 5000, DROP_OLDEST, 100000000, 5000"
  })
  void queues_drop_messages_only_at_the_limits_that_the_file_sets(
      String lines, @Nullable QueueFull policy, int messages, long bytes) throws IOException {
    Imported imported = imported("message_size_limit 1000\n" + lines.replace(';', '\n'));

    LimitsConfiguration limits = checked(imported).limits();

    assertThat(imported.yaml().contains("queue-full: ")).isEqualTo(policy != null);
    assertThat(limits.queueMessages()).isEqualTo(messages);
    assertThat(limits.queueBytes()).isEqualTo(bytes);
    if (policy != null) {
      assertThat(limits.queueFull()).isEqualTo(policy);
    }
  }

  @Test
  void a_typical_factory_configuration_becomes_listeners_limits_users_and_rules()
      throws IOException {
    for (String name : List.of("ca.crt", "server.crt", "server.key", "passwd")) {
      file(name, "");
    }
    file(
        "acl",
        """
        # everybody without a name
        topic read public/#

        user ann
        topic plant/#
        topic deny plant/secret
        topic write in/ann

        user bob
        topic read plant/+/state

        pattern readwrite devices/%c/#
        pattern write users/%u
        pattern read logs/%u-all
        """);

    Imported imported =
        imported(
            """
            # /etc/mosquitto/mosquitto.conf
            persistence true
            persistence_location DIR/
            autosave_interval 300
            log_dest file /var/log/mosquitto/mosquitto.log
            log_type error
            log_type notice
            allow_anonymous false
            password_file DIR/passwd
            acl_file DIR/acl
            max_queued_messages 0
            max_inflight_messages 40
            max_keepalive 600
            message_size_limit 65536
            persistent_client_expiration 14d
            sys_interval 30
            retain_available false

            listener 1883 10.0.0.1
            max_connections 500
            listener 8883
            cafile DIR/ca.crt
            certfile DIR/server.crt
            keyfile DIR/server.key
            require_certificate true
            use_identity_as_username true
            tls_version tlsv1.2
            listener 9001
            protocol websockets
            listener 0 DIR/mqtt.sock

            connection upstream
            address broker.example.com:8883
            remote_username site7
            topic plant/# out 1
            """);

    Configuration configuration = checked(imported);
    assertThat(configuration.data()).isEqualTo(folder.resolve("relais"));
    assertThat(configuration.store()).isEqualTo(StoreKind.DISK);
    assertThat(configuration.listeners())
        .extracting(ListenerConfiguration::bind)
        .containsExactly("10.0.0.1:1883", "0.0.0.0:8883", "0.0.0.0:9001", folder + "/mqtt.sock");
    assertThat(configuration.listeners())
        .extracting(ListenerConfiguration::transport)
        .containsExactly(Transport.TCP, Transport.TLS, Transport.WEBSOCKET, Transport.UNIX);
    assertThat(configuration.listeners())
        .noneMatch(ListenerConfiguration::allowAnonymous)
        .first()
        .extracting(ListenerConfiguration::maxConnections)
        .isEqualTo(500);
    assertThat(configuration.listeners().get(1).tls())
        .isNotNull()
        .extracting(TlsConfiguration::clientCertificate, TlsConfiguration::usernameFrom)
        .containsExactly(ClientCertificate.REQUIRED, UsernameFrom.FIRST_CN);
    assertThat(configuration.limits().queueMessages()).isEqualTo(100_000_000);
    assertThat(configuration.limits().maxInflight()).isEqualTo(40);
    assertThat(configuration.limits().keepAlive()).isEqualTo(Duration.ofMinutes(10));
    assertThat(configuration.limits().payloadBytes()).isEqualTo(65_536);
    assertThat(configuration.limits().sessionExpiry()).isEqualTo(Duration.ofDays(14));
    assertThat(configuration.mqtt().sysInterval()).isEqualTo(Duration.ofSeconds(30));
    assertThat(configuration.authentication().passwordFile()).isEqualTo(folder.resolve("passwd"));
    assertThat(configuration.bridges()).containsOnlyKeys("upstream");
    assertThat(configuration.authorization().rules())
        .extracting(MosquittoImportTest::brief)
        .containsExactly(
            "DENY ALL plant/secret of ann",
            "ALLOW SUBSCRIBE public/# of ",
            "ALLOW ALL plant/# of ann",
            "ALLOW PUBLISH in/ann of ann",
            "ALLOW SUBSCRIBE plant/+/state of bob",
            "ALLOW ALL devices/%c/# of null",
            "ALLOW PUBLISH users/%u of null",
            "ALLOW SUBSCRIBE logs/%u-all of null",
            "DENY SUBSCRIBE $SYS/# of null",
            "DENY SUBSCRIBE $events/# of null");
    assertThat(notes(imported))
        .anyMatch(note -> note.startsWith("DIR/mosquitto.conf:4: autosave_interval is not needed"))
        .anyMatch(note -> note.startsWith("DIR/mosquitto.conf:5: log_dest file"))
        .anyMatch(
            note -> note.startsWith("DIR/mosquitto.conf:17: retain_available has no counterpart"));
  }

  private static String brief(RuleConfiguration rule) {
    return "%s %s %s of %s".formatted(rule.effect(), rule.action(), rule.filter(), rule.username());
  }

  @Test
  void an_empty_file_listens_on_loopback_and_a_port_option_listens_on_all_interfaces()
      throws IOException {
    Configuration local = checked(imported("# nothing\n"));
    Configuration open = checked(imported("port 1884\n"));
    Configuration explicit = checked(imported("listener 1885 ::1\nallow_anonymous true\n"));

    assertThat(local.listeners())
        .singleElement()
        .satisfies(
            listener -> {
              assertThat(listener.bind()).isEqualTo("127.0.0.1:1883");
              assertThat(listener.allowAnonymous()).isTrue();
            });
    assertThat(open.listeners())
        .singleElement()
        .satisfies(
            listener -> {
              assertThat(listener.bind()).isEqualTo("0.0.0.0:1884");
              assertThat(listener.allowAnonymous()).isFalse();
            });
    assertThat(explicit.listeners())
        .singleElement()
        .satisfies(
            listener -> {
              assertThat(listener.bind()).isEqualTo("[::1]:1885");
              assertThat(listener.allowAnonymous()).isTrue();
            });
  }

  @Test
  void each_listener_keeps_its_own_users() throws IOException {
    file("a", "");
    file("b", "");

    Imported imported =
        imported(
            """
            per_listener_settings true
            listener 1883 127.0.0.1
            allow_anonymous true
            password_file DIR/a
            listener 1884
            password_file DIR/b
            """);

    assertThat(checked(imported).listeners())
        .extracting(ListenerConfiguration::allowAnonymous)
        .containsExactly(true, false);
    assertThat(checked(imported).authentication().passwordFile()).hasFileName("a");
    assertThat(checked(imported).listeners().getLast().passwordFile()).hasFileName("b");
  }

  @Test
  void an_acl_file_without_rules_forbids_everything() throws IOException {
    file("acl", "# nothing\n");

    Configuration configuration = checked(imported("listener 1883\nacl_file DIR/acl\n"));

    assertThat(configuration.authorization().rules())
        .extracting(MosquittoImportTest::brief)
        .containsExactly("DENY SUBSCRIBE $SYS/# of null", "DENY SUBSCRIBE $events/# of null");
  }

  @Test
  void files_of_a_folder_are_included_and_a_missing_file_is_reported() throws IOException {
    Files.createDirectory(folder.resolve("conf.d"));
    file("conf.d/b.conf", "sys_interval 5\n");
    file("conf.d/a.conf", "listener 1890\nmax_topic_alias 5\nno_such_option 1\n");
    file("conf.d/c.txt", "listener 1891\n");

    Imported imported = imported("include_dir DIR/conf.d\n");

    assertThat(checked(imported).listeners()).hasSize(1);
    assertThat(checked(imported).limits().topicAlias()).isEqualTo(5);
    assertThat(notes(imported)).contains("DIR/conf.d/a.conf:3: no_such_option has no counterpart");
    assertThatThrownBy(() -> imported("acl_file /no/such/file\n"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("mosquitto.conf:1: acl_file /no/such/file cannot be read");
  }

  private BridgeSettings bridge(Imported imported, String name) throws IOException {
    return (BridgeSettings) Objects.requireNonNull(checked(imported).bridges().get(name));
  }

  @Test
  void a_bridge_gets_the_defaults_of_mosquitto() throws IOException {
    Imported imported = imported("connection up\naddress example.com\ntopic a/#\n");

    BridgeSettings bridge = bridge(imported, "up");
    assertThat(bridge.url()).isEqualTo("mqtt://example.com:1883");
    assertThat(bridge.connection().insecure()).isTrue();
    assertThat(bridge.protocol()).isEqualTo("3.1.1");
    assertThat(bridge.clientId()).matches(".+\\.up");
    assertThat(bridge.cleanSession()).isFalse();
    assertThat(bridge.tryPrivate()).isTrue();
    assertThat(bridge.keepAlive()).hasSeconds(60);
    assertThat(bridge.stateTopic())
        .isEqualTo("$SYS/broker/connection/" + bridge.clientId() + "/state");
    assertThat(notes(imported))
        .anyMatch(note -> note.contains(":1: connection up is not encrypted"));
  }

  @Test
  void a_bridge_keeps_its_settings_and_its_password_goes_to_a_private_file() throws IOException {
    for (String name : List.of("ca.crt", "own.crt", "own.key")) {
      file(name, "");
    }

    Imported imported =
        imported(
            """
            connection the cloud
            addresses one.example.com fd00::1:8883 # the second is a spare
            bridge_cafile DIR/ca.crt
            bridge_certfile DIR/own.crt
            bridge_keyfile DIR/own.key
            bridge_protocol_version mqttv50
            clientid plant-7
            username site 7
            remote_password a secret #1
            cleansession true
            try_private false # refused there
            keepalive_interval 2
            bridge_max_packet_size 131072
            notification_topic state/7
            bridge_insecure true
            bridge_alpn x-mqtt
            local_password another secret
            bridge_outgoing_retain false
            start_type automatic
            topic #
            """);
    imported.write(folder.resolve("relais.yaml"));

    BridgeSettings bridge = bridge(imported, "the-cloud");
    assertThat(bridge.url()).isEqualTo("mqtts://one.example.com:1883,[fd00::1]:8883");
    assertThat(bridge.connection().insecure()).isFalse();
    assertThat(bridge.connection().ca()).hasFileName("ca.crt");
    assertThat(bridge.connection().certificate()).hasFileName("own.crt");
    assertThat(bridge.connection().certificateKey()).hasFileName("own.key");
    assertThat(bridge.protocol()).isEqualTo("5.0");
    assertThat(bridge.clientId()).isEqualTo("plant-7");
    assertThat(bridge.username()).isEqualTo("site 7");
    assertThat(bridge.cleanSession()).isTrue();
    assertThat(bridge.tryPrivate()).isFalse();
    assertThat(bridge.keepAlive()).hasSeconds(5);
    assertThat(bridge.packetBytes()).isEqualTo(131_072);
    assertThat(bridge.stateTopic()).isEqualTo("state/7");
    Path password = folder.resolve("bridge-the-cloud.password");
    assertThat(bridge.connection().passwordFile()).isEqualTo(password).hasContent("a secret #1");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(password)))
        .isEqualTo("rw-------");
    assertThat(imported.yaml()).doesNotContain("secret", "start_type");
    assertThat(bridge.checkHostName()).isFalse();
    assertThat(bridge.alpn()).isEqualTo("x-mqtt");
    assertThat(bridge.outgoingRetain()).isFalse();
    assertThat(notes(imported))
        .anyMatch(note -> note.contains("does NOT check the host name"))
        .anyMatch(note -> note.contains(":17: local_password is not needed"));
  }

  @Test
  void nothing_is_written_if_the_file_for_a_password_exists() throws IOException {
    Path old = file("bridge-up.password", "old");
    Imported imported = imported("connection up\naddress a\ntopic #\nusername u\npassword new\n");

    assertThatThrownBy(() -> imported.write(folder.resolve("relais.yaml")))
        .isInstanceOf(FileAlreadyExistsException.class);

    assertThat(old).hasContent("old");
    assertThat(folder.resolve("relais.yaml")).doesNotExist();
  }

  @Test
  void topic_lines_of_every_form_are_converted_and_those_with_prefixes_come_first()
      throws IOException {
    Imported imported =
        imported(
            """
            connection up
            address localhost
            topic #
            topic a/+ IN
            topic b both 2 # a comment
            topic c/# out 1 here/
            topic d/# in 1 "" there/
            topic "" both 1 local remote
            topic # both 1
            topic b in
            topic "" out 0 local ""
            topic e sideways
            topic e out 3
            topic $share/g/e in
            topic e/#/f
            """);

    assertThat(bridge(imported, "up").topics())
        .map(
            topic ->
                "%s %s %d %s %s"
                    .formatted(
                        topic.filter(),
                        topic.direction(),
                        topic.qos(),
                        topic.localPrefix(),
                        topic.remotePrefix()))
        .containsExactly(
            "c/# OUT 1 here/ null",
            "d/# IN 1 null there/",
            "null BOTH 1 local remote",
            "# OUT 0 null null",
            "a/+ IN 0 null null",
            "b BOTH 2 null null",
            "# IN 1 null null");
    assertThat(notes(imported))
        .filteredOn(note -> note.contains(": topic "))
        .map(note -> note.split(":", -1)[1])
        .containsExactlyInAnyOrder("9", "10", "11", "12", "13", "14", "15");
  }

  @Test
  void a_bridge_that_cannot_work_is_left_out_and_the_others_get_different_names()
      throws IOException {
    Imported imported =
        imported(
            """
            connection psk
            address a
            bridge_psk deadbeef
            topic #
            connection nowhere
            topic #
            connection nothing
            address a
            connection a.b
            address a
            notifications false
            topic #
            connection a/b
            address b
            bridge_capath /etc/ssl/certs
            notifications_local_only true
            topic #
            """);

    assertThat(checked(imported).bridges()).containsOnlyKeys("a-b", "a-b-2");
    assertThat(bridge(imported, "a-b-2").url()).isEqualTo("mqtts://b:1883");
    assertThat(imported.yaml()).doesNotContain("deadbeef", "state-topic");
    assertThat(notes(imported)).filteredOn(note -> note.contains("is NOT imported")).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "require_certificate yes | require_certificate is 'yes'; write true or false",
        "protocol websocket | protocol is 'websocket'; write mqtt or websockets",
        "max_connections many | max_connections is 'many'; write a number",
        "per_listener_settings on | per_listener_settings is 'on'",
        "password_file # later | password_file needs a path",
        "listener 70000 | listener needs a port",
        "ann:$6$salt$hash | this is not an option of mosquitto.conf",
        "topic read a | this is not an option of mosquitto.conf"
      })
  void a_value_that_is_not_understood_stops_the_import(String line, String message) {
    assertThatThrownBy(() -> imported("listener 1883\n" + line))
        .hasMessageContaining("mosquitto.conf:2: " + message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "require_certficate true",
        "pasword_file a",
        "plugin /usr/lib/go-auth.so",
        "global_plugin a.so"
      })
  void a_listener_with_an_unknown_security_option_is_left_out(String line) throws IOException {
    Imported imported = imported("listener 1883\nallow_anonymous true\n" + line);

    assertThat(imported.leftOut())
        .singleElement()
        .asString()
        .contains(":3: ", "0.0.0.0:1883 is left out");
    assertThatThrownBy(() -> checked(imported)).hasMessageContaining("listeners is empty");
  }

  @Test
  void a_security_option_in_a_different_file_than_its_listener_leaves_the_listener_out()
      throws IOException {
    Files.createDirectory(folder.resolve("conf.d"));
    file("conf.d/a.conf", "require_certificate true\n");

    for (String first : List.of("", "port 1883\n")) {
      assertThat(imported(first + "listener 8883\ninclude_dir DIR/conf.d\n").leftOut())
          .anyMatch(
              note ->
                  note.text()
                      .contains(
                          "move it below the listener it applies to. So the listener 0.0.0.0:8883"));
    }
  }

  @Test
  void files_saved_on_windows_give_the_same_result() throws IOException {
    String conf = "listener 1883\nallow_anonymous true\nacl_file DIR/acl\n";
    file("acl", "user jörg\ntopic read a/#\n");
    String plain = imported(conf).yaml();

    Files.writeString(
        folder.resolve("acl"), "\uFEFFUser\tjörg\r\n\r\ntopic\tREAD\ta/#\r\n", UTF_16LE);

    assertThat(
            imported(
                    "\uFEFF"
                        + conf.replace("true", "TRUE").replace(" ", "\t").replace("\n", "\r\n"))
                .yaml())
        .isEqualTo(plain);
  }

  @ParameterizedTest
  @CsvSource({
    "1, OPTIONAL",
    "2;proxy_protocol_v2_require_tls true, REQUIRED",
    "2;require_certificate true, CLIENT_CERTIFICATE",
    "2;require_certificate true;use_identity_as_username true, USERNAME_FROM_CN"
  })
  void a_listener_behind_a_proxy_keeps_its_tls_requirements(String lines, ProxyTls expected)
      throws IOException {
    Imported imported =
        imported("listener 1883\nenable_proxy_protocol " + lines.replace(';', '\n'));

    assertThat(checked(imported).listeners())
        .singleElement()
        .extracting(ListenerConfiguration::proxyProtocol, ListenerConfiguration::proxyTls)
        .containsExactly(true, expected);
    assertThat(notes(imported)).anyMatch(note -> note.contains("trusted-proxies"));
  }
}
