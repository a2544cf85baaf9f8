package io.relais.systemtests.mosquitto;

import io.relais.formats.tls.ClientTls;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Test certificates generated with OpenSSL. The `root` CA issues the intermediate CA `middle` and
/// the client certificates, and `middle` issues the server certificates. `stranger` comes from
/// another CA, and `root.crl` revokes `revoked`.
record OpenSslFiles(Path folder) {
  private static final String SCRIPT =
      """
      key() { openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out $1.key; }
      own() { key $1; openssl req -x509 -key $1.key -subj /CN=$1 -days 9 -out $1.crt; }
      issue() {
        [ -e $1.key ] || key $1
        echo "$4" >ext
        openssl req -new -utf8 -key $1.key -subj $2 |
          openssl x509 -req -CA $3.crt -CAkey $3.key -days ${5-9} -extfile ext -out $1.crt
      }
      own root
      own other
      issue middle /CN=middle root basicConstraints=CA:true
      names=subjectAltName=IP:127.0.0.1,DNS:localhost,DNS:mqtt_broker
      issue server /CN=server middle $names
      issue expired /CN=expired middle $names -1
      openssl genrsa -out rsa.key 2048
      issue rsa /CN=rsa middle $names
      for name in ann revoked; do issue $name /O=Plant/CN=$name root basicConstraints=CA:false; done
      issue twice /O=$(printf 'M\\303\\274ller')/CN=bob/CN=ann root basicConstraints=CA:false
      issue nameless /O=Plant root basicConstraints=CA:false
      issue stranger /CN=ann other basicConstraints=CA:false
      cat server.crt middle.crt >fullchain.crt
      mkdir hashed
      cp root.crt hashed/root.pem
      openssl rehash hashed
      cp other.crt hashed/not-hashed.pem
      touch index
      printf '[ca]\\ndefault_ca=d\\n[d]\\ndatabase=index\\ndefault_md=sha256\\n' >ca.cnf
      ca='openssl ca -config ca.cnf -cert root.crt -keyfile root.key'
      $ca -revoke revoked.crt
      $ca -gencrl -crldays 9 -out root.crl
      """;

  static OpenSslFiles in(Path folder) {
    var files = new OpenSslFiles(folder);
    files.run(SCRIPT);
    return files;
  }

  /// Runs commands in the folder.
  String run(String script) {
    return Commands.run("sh", "-ec", "cd \"$0\"\n" + script, folder.toString());
  }

  /// Returns a client TLS context that trusts only `root`, so a server must send its intermediate
  /// certificate.
  ///
  /// @param name the name of the client certificate, or null for none
  SSLContext client(@Nullable String name) throws IOException {
    return new ClientTls(
            folder.resolve("root.crt"),
            name == null ? null : folder.resolve(name + ".crt"),
            name == null ? null : folder.resolve(name + ".key"))
        .context();
  }
}
