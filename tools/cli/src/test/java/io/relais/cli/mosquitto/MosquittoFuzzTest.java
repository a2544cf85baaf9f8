package io.relais.cli.mosquitto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.relais.protocol.FuzzTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.dataformat.yaml.YAMLFactory;

/// Fuzzes the mosquitto import. Each input is a `mosquitto.conf`, optionally followed by `%%` and
/// the contents of the file `acl`. The result must be valid YAML in which no setting has lost its
/// value. `UsersFuzzTest` covers the password file.
class MosquittoFuzzTest implements FuzzTarget {
  private static final Path FOLDER = Path.of("target", "fuzz", "mosquitto", "files");
  private static final YAMLFactory YAML = YAMLFactory.builder().build();

  /// The maximum length of a configuration that a node reads.
  private static final int YAML_CHARS_MAX = 1 << 20;

  MosquittoFuzzTest() throws IOException {
    Path included = Files.createDirectories(FOLDER.resolve("conf.d"));
    Files.writeString(included.resolve("a.conf"), "listener 1884\n");
  }

  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        """
        # a plant
        per_listener_settings true
        listener 8883 ::1
        protocol websockets
        certfile a.crt
        keyfile a.key
        cafile ca.crt
        crlfile ca.crl
        require_certificate true
        use_identity_as_username true
        tls_version tlsv1.3
        max_connections 10
        max_qos 1
        allow_anonymous true
        password_file users
        listener 0 /run/mqtt
        max_qos 2
        password_file others
        include_dir conf.d
        """,
        """
        port 1883
        bind_address localhost
        persistence false
        persistence_location /var/lib/mosquitto/
        persistent_client_expiration 14d
        max_inflight_messages 0
        max_queued_messages 10
        max_queued_bytes 100
        max_keepalive 60
        max_packet_size 1000
        message_size_limit 0
        max_topic_alias 5
        sys_interval 10
        log_type debug
        log_dest file a.log
        connection_messages true
        pid_file a
        """,
        """
        connection cloud
        addresses a:8883 ::1:1883 127.0.0.1 # comment
        topic # both 1 "local/" remote/
        topic "" in 2 a b
        bridge_cafile ca.crt
        bridge_capath certs
        bridge_certfile a.crt
        bridge_protocol_version mqttv50
        bridge_max_packet_size 100
        bridge_insecure true
        remote_username u
        remote_password p
        clientid c
        cleansession true
        try_private false
        keepalive_interval 5
        notification_topic state
        start_type lazy
        """,
        """
        acl_file acl
        %%
        topic read public/#
        user ann
        topic deny a/+/b
        topic write %u
        pattern readwrite %u/%c/#
        pattern deny a%c
        """,
        """
        plugin mosquitto_dynamic_security.so
        plugin_opt_config_file acl
        %%
        {"defaultACLAccess": {"subscribe": true}, "anonymousGroup": "g",
         "clients": [{"username": "a", "clientid": "c", "salt": "AA==", "password": "AA==", "iterations": 1,
           "roles": [{"rolename": "r", "priority": 1}]}],
         "groups": [{"groupname": "g", "roles": [{"rolename": "r"}], "clients": [{"username": "a"}]}],
         "roles": [{"rolename": "r", "acls": [{"acltype": "subscribePattern", "topic": "a/+/#", "allow": true},
           {"acltype": "publishClientReceive", "topic": "+/%u", "allow": false, "priority": 2}]}]}
        """,
        "connection a\naddress <<2000*a >>\ntopic <<2000*\"a >>\n<<500*listener 1\n>>");
  }

  @Override
  public void parse(byte[] input) throws IOException {
    String[] files = new String(input, ISO_8859_1).split("%%", 2);
    Path conf = Files.writeString(FOLDER.resolve("mosquitto.conf"), confined(files[0]), ISO_8859_1);
    Files.writeString(FOLDER.resolve("acl"), files.length > 1 ? files[1] : "", ISO_8859_1);
    String yaml;
    try {
      yaml = MosquittoImport.of(conf, null).yaml();
    } catch (IOException refused) {
      if (String.valueOf(refused.getMessage()).startsWith(FOLDER.toString())) {
        return;
      }
      throw refused;
    }
    if (yaml.length() <= YAML_CHARS_MAX) {
      read(yaml);
    }
  }

  /// Rewrites the paths in the configuration, so that the import reads only files in this fuzz
  /// target's folder.
  private static String confined(String conf) {
    return conf.replace("..", "__")
        .replaceAll(
            "(?i)(acl_file|include_dir|opt_config_file|bridge_capath)\\s*", "$1 " + FOLDER + "/");
  }

  private static void read(String yaml) {
    try (JsonParser parser = YAML.createParser(ObjectReadContext.empty(), yaml)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.VALUE_NULL) {
          throw new AssertionError(parser.currentName() + " has lost its value");
        }
      }
    }
  }
}
