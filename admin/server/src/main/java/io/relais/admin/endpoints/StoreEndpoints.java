package io.relais.admin.endpoints;

import static io.relais.node.secrets.PassphraseEncryption.PASSPHRASE_MIN;

import io.relais.api.BackupRequest;
import io.relais.api.Role;
import io.relais.api.StoredSecrets;
import io.relais.node.Node;
import io.relais.rest.Call;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.rest.http.Exchange;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The endpoints for backups.
public final class StoreEndpoints {
  private static final Logger LOG = LoggerFactory.getLogger(StoreEndpoints.class);

  private final Node node;

  public StoreEndpoints(Node node) {
    this.node = node;
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/store/backup",
            Role.ADMINISTRATOR,
            "Download all of the node's data as a zip file")
        .query("withoutHistory", boolean.class, "Leave out the telemetry history")
        .givesOther("application/zip")
        .does(call -> backup(call, null));
    operations
        .post(
            "/api/v1/store/backup",
            Role.ADMINISTRATOR,
            "Download a backup that includes the encryption key for secrets, protected by a passphrase")
        .requiresUnscopedKey()
        .query("withoutHistory", boolean.class, "Leave out the telemetry history")
        .takes(BackupRequest.class)
        .givesOther("application/zip")
        .changes(Operation.Change.NONE)
        .does(call -> backup(call, passphrase(call)));
    operations
        .get(
            "/api/v1/store/secrets",
            Role.ADMINISTRATOR,
            "Show whether backups reveal the stored secrets, and which secrets are missing")
        .gives(StoredSecrets.class)
        .handler(unused -> node.secrets().status());
    operations
        .put(
            "/api/v1/store/secrets/key-copy",
            Role.ADMINISTRATOR,
            "Confirm that you have a copy of the encryption key for secrets, which clears the"
                + " `secret-key-not-copied` alarm")
        .does(this::confirmKeyCopy);
  }

  private void confirmKeyCopy(Call call) {
    node.secrets().confirmCopy();
    node.api().audit().note(call, null, null);
  }

  private static String passphrase(Call call) {
    String given = call.body(BackupRequest.class).passphrase();
    if (given == null || given.strip().length() < PASSPHRASE_MIN) {
      throw ApiException.invalid(
          "passphrase", "must have at least " + PASSPHRASE_MIN + " characters");
    }
    return given;
  }

  private void backup(Call call, @Nullable String passphrase) throws IOException {
    node.api().audit().note(call, null, null);
    Exchange exchange = call.exchange();
    try {
      node.backups()
          .write(
              new LazyResponseStream(exchange),
              !call.flag("withoutHistory"),
              passphrase,
              call::warn);
    } catch (IOException e) {
      if (exchange.hasClientFailed()) {
        throw e;
      }
      LOG.error("The backup failed on this node's files", e);
      throw ApiException.internal("The backup failed on this node's files: " + e);
    }
    exchange.getResponseBody().close();
  }

  /// Delays the response headers until the first byte is written, so that an error can still be
  /// reported until then.
  private static final class LazyResponseStream extends OutputStream {
    private final Exchange exchange;
    private @Nullable OutputStream out;

    LazyResponseStream(Exchange exchange) {
      this.exchange = exchange;
    }

    private OutputStream out() throws IOException {
      OutputStream body = out;
      if (body == null) {
        exchange.getResponseHeaders().set("Content-Type", "application/zip");
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.sendResponseHeaders(200, 0);
        body = exchange.getResponseBody();
        out = body;
      }
      return body;
    }

    @Override
    public void write(int b) throws IOException {
      out().write(b);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      out().write(bytes, from, count);
    }

    @Override
    public void flush() throws IOException {
      out().flush();
    }
  }
}
