package io.relais.admin.endpoints;

import io.relais.api.Items;
import io.relais.api.QueuedMessage;
import io.relais.broker.control.BrokerAnswers;
import io.relais.cluster.Store;
import io.relais.rest.Call;
import io.relais.rest.Payloads;
import io.relais.storage.QueueEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Lists the messages of a stored queue, page by page.
record QueuePages(Store store) {
  interface Reader {
    /// Can return fewer entries than `limit` although more follow, if they are large.
    CompletableFuture<List<QueueEntry>> read(long fromSequence, int limit);
  }

  Items<QueuedMessage> read(Call call, Reader reader) {
    List<QueueEntry> page = BrokerAnswers.await(reader.read(call.cursor(0), call.limit()));
    List<QueueEntry> following =
        page.isEmpty() ? page : BrokerAnswers.await(reader.read(page.getLast().sequence() + 1, 1));
    return new Items<>(
        page.stream().map(this::toApi).toList(),
        following.isEmpty() ? null : Call.cursor(Long.toString(following.getFirst().sequence())));
  }

  private QueuedMessage toApi(QueueEntry entry) {
    Payloads.EncodedPayload payload = Payloads.encode(entry.message().payload());
    long expires = entry.message().expiresAtMillis();
    return new QueuedMessage(
        entry.sequence(),
        entry.message().topic(),
        payload.payload(),
        payload.encoding(),
        entry.qos(),
        entry.retain(),
        expires == 0 ? null : store.calendar().toInstant(expires));
  }
}
