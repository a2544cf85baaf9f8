package io.relais.systemtests.online;

import static org.awaitility.Awaitility.await;

import io.relais.formats.tls.ClientTls;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.clients.Tool;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Runs Pebble, the test ACME server from Let's Encrypt, and a DNS server that resolves every name
/// to 127.0.0.1. Like real ACME servers, Pebble rejects some valid nonces.
final class Pebble implements AutoCloseable {
  static final String EAB_KEY = "zWNDZM6eQGHWpSRTPal5eIUYFTu7EajVIoguysqZ9wG44nMEtx3MUAsUDkMTQ12W";

  private final int port = ServerProcess.freePort();
  private final int challengePort = ServerProcess.freePort();
  private final int recordsPort = ServerProcess.freePort();
  private final Path home;
  private final Certificates certificates;
  private final Path root;
  private final ServerProcess dnsServer;
  private final ServerProcess server;

  /// @param life the lifetime of the certificates that Pebble issues
  Pebble(Path home, Duration life, boolean needsExternalAccount) throws IOException {
    this.home = home;
    certificates = Certificates.make(home);
    String dns = "127.0.0.1:" + ServerProcess.freePort();
    String management = "127.0.0.1:" + ServerProcess.freePort();
    Files.writeString(
        home.resolve("pebble.json"),
        """
        {"pebble": {"listenAddress": "127.0.0.1:%d", "managementListenAddress": "%s",
          "certificate": "%s", "privateKey": "%s", "httpPort": %d, "certificateValidityPeriod": %d,
          "externalAccountBindingRequired": %b, "externalAccountMACKeys": {"kid-1": "%s"}}}
        """
            .formatted(
                port,
                management,
                certificates.certificate(),
                certificates.key(),
                challengePort,
                life.toSeconds(),
                needsExternalAccount,
                EAB_KEY));
    String pebble = Tool.require("pebble", "pebble").toString();
    dnsServer =
        ServerProcess.start(
            "name server",
            List.of(
                pebble + "-challtestsrv",
                "-dns01=" + dns,
                "-management=127.0.0.1:" + recordsPort,
                "-http01=",
                "-https01=",
                "-tlsalpn01=",
                "-defaultIPv6="),
            home,
            line -> line.contains("Starting management"));
    server =
        ServerProcess.start(
            "pebble",
            List.of(pebble, "-strict", "-config=pebble.json", "-dnsserver=" + dns),
            home,
            Map.of("PEBBLE_VA_NOSLEEP", "1"),
            line -> line.contains("directory available"));
    dnsServer.awaitReady();
    server.awaitReady();
    root = home.resolve("root.crt");
    var request = HttpRequest.newBuilder(URI.create("https://" + management + "/roots/0")).build();
    try (var http =
        HttpClient.newBuilder()
            .sslContext(new ClientTls(certificates.authority(), null, null).context())
            .build()) {
      await()
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(
              () -> http.send(request, HttpResponse.BodyHandlers.ofFile(root)).statusCode() == 200);
    }
  }

  /// Returns the settings that make a node use Pebble as its ACME server, and listen on the port
  /// where Pebble checks challenges.
  List<String> settings() {
    return List.of(
        "acme.directory=https://127.0.0.1:" + port + "/dir",
        "acme.ca=" + certificates.authority(),
        "acme.bind=127.0.0.1:" + challengePort);
  }

  /// Returns the root certificate of the certificates that Pebble issues.
  Path root() {
    return root;
  }

  AcmeProxy proxy() throws IOException {
    return new AcmeProxy(certificates, port);
  }

  long issued() {
    return server.output().lines().filter(line -> line.contains("Issued certificate")).count();
  }

  /// Creates a hook script that sets records in the DNS server and logs each call to the file
  /// `calls`.
  Path dnsHook(Path calls) throws IOException {
    return script(
        """
        echo "$1 $2" >>%s
        [ "$1" = present ] && call=set-txt || call=clear-txt
        curl -fsS -d "{\\"host\\": \\"$2\\", \\"value\\": \\"$3\\"}" http://127.0.0.1:%d/$call
        """
            .formatted(calls, recordsPort));
  }

  Path script(String text) throws IOException {
    Path file = Files.writeString(home.resolve("dns hook"), "#!/bin/sh\n" + text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  @Override
  public void close() {
    server.close();
    dnsServer.close();
  }
}
