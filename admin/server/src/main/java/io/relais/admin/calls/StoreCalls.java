package io.relais.admin.calls;

import io.relais.api.Role;
import io.relais.broker.control.ApiException;
import io.relais.cluster.Store;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.rest.http.Exchange;
import io.relais.storage.Backup;
import io.relais.storage.DataDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// API calls for backups.
public final class StoreCalls {
  private final Store store;
  private final @Nullable Path data;
  private final Backup.Lender history;
  private final AuditLog audit;
  private final Semaphore one = new Semaphore(1);

  /// @param data the data directory; null: the store is in memory
  public StoreCalls(Store store, Backup.Lender history, @Nullable Path data, AuditLog audit) {
    this.history = history;
    this.store = store;
    this.data = data;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/store/backup",
            Role.ADMINISTRATOR,
            "Download all data of the node as a zip file")
        .query("withoutHistory", boolean.class, "Leave out the telemetry history")
        .givesOther("application/zip")
        .by(this::backup);
  }

  private @Nullable Object backup(Call call) throws IOException {
    Path folder = data;
    if (folder == null || !store.isDurable()) {
      throw ApiException.conflict("This node stores nothing on disk (store: memory)");
    }
    if (!one.tryAcquire()) {
      throw ApiException.unavailable("Another backup is running; try again later");
    }
    try {
      audit.note(call, null, null);
      Exchange exchange = call.exchange();
      exchange.getResponseHeaders().set("Content-Type", "application/zip");
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      Backup.Lender lender = call.flag("withoutHistory") ? to -> to.read(List.of()) : history;
      Backup.write(
          folder.resolve(DataDirectory.BACKUP), store::checkpoint, lender, new Late(exchange));
      exchange.getResponseBody().close();
      return null;
    } finally {
      one.release();
    }
  }

  /// Starts the answer with its first byte. Until then, an error can still be reported.
  private static final class Late extends OutputStream {
    private final Exchange exchange;
    private @Nullable OutputStream out;

    Late(Exchange exchange) {
      this.exchange = exchange;
    }

    private OutputStream out() throws IOException {
      OutputStream there = out;
      if (there == null) {
        exchange.sendResponseHeaders(200, 0);
        there = exchange.getResponseBody();
        out = there;
      }
      return there;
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
