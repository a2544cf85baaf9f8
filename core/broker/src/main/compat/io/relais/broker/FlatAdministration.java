package io.relais.broker;

import io.relais.broker.access.Authentication;
import io.relais.broker.access.Ban;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.listener.ListenerCounters;
import io.relais.broker.released.Conversion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Documents;
import io.relais.storage.Message;
import io.relais.storage.QueueEntry;
import io.relais.storage.State.RetainedPage;
import io.relais.storage.StateSizes;
import io.relais.storage.Users;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The methods that [Administration] had in release 5b12257. Each method delegates to the part of
/// [Administration] that now provides the operation.
@SuppressWarnings("deprecation") // this interface exists to return the deprecated types
public sealed interface FlatAdministration permits Administration {
  private Administration parts() {
    return (Administration) this;
  }

  default Insight insight() {
    return new Insight(parts());
  }

  default Users users() {
    return parts().store().users();
  }

  default Documents documents() {
    return parts().store().documents();
  }

  default StateSizes sizes() {
    return parts().store().sizes();
  }

  default boolean isDiskFull() {
    return parts().store().isDiskFull();
  }

  default String node() {
    return parts().store().node();
  }

  default long logTimeMillis() {
    return parts().store().logTimeMillis();
  }

  default boolean isDurable() {
    return parts().store().isDurable();
  }

  default void checkpoint(Path into) {
    parts().store().checkpoint(into);
  }

  default long count(Counter counter) {
    return parts().measurements().count(counter.successor());
  }

  default long droppedMessages() {
    return parts().measurements().droppedMessages();
  }

  default ListenerCounters listenerCounters() {
    return parts().measurements().listenerCounters();
  }

  default int connectedClients() {
    return parts().clients().connectedCount();
  }

  default CompletableFuture<Page<ClientState>> clients(
      ClientQuery query, Predicate<String> idFilter, @Nullable String after, int limit) {
    return parts()
        .clients()
        .page(Conversion.to(io.relais.broker.view.ClientQuery.class, query), idFilter, after, limit)
        .thenApply(page -> Page.of(ClientState.class, page));
  }

  default CompletableFuture<@Nullable ClientState> client(String clientId) {
    return parts()
        .clients()
        .get(clientId)
        .thenApply(found -> Conversion.orNull(ClientState.class, found));
  }

  default CompletableFuture<Boolean> disconnect(String clientId, boolean session) {
    return parts().clients().disconnect(clientId, session);
  }

  default List<String> clientIds(@Nullable String after, int limit) {
    return parts().clients().ids(after, limit);
  }

  default CompletableFuture<List<QueueEntry>> queue(String clientId, long from, int limit) {
    return parts().clients().queue(clientId, from, limit);
  }

  default CompletableFuture<List<SubscriptionState>> subscriptions(
      Predicate<String> idFilter,
      @Nullable String afterClient,
      @Nullable String afterFilter,
      int limit) {
    return parts()
        .subscriptions()
        .list(idFilter, afterClient, afterFilter, limit)
        .thenApply(found -> Conversion.each(SubscriptionState.class, found));
  }

  default CompletableFuture<Boolean> unsubscribe(String clientId, SubscriptionFilter filter) {
    return parts().subscriptions().end(clientId, filter);
  }

  default CompletableFuture<List<Standing>> standing(List<String> clientIds) {
    return parts()
        .subscriptions()
        .of(clientIds)
        .thenApply(found -> Conversion.each(Standing.class, found));
  }

  default CompletableFuture<Set<String>> heldBack(List<String> clientIds, String topic) {
    return parts().subscriptions().withoutPermission(clientIds, topic);
  }

  default CompletableFuture<Recipients> recipients(String topic) {
    return parts()
        .subscriptions()
        .recipients(topic, unused -> true)
        .thenApply(found -> Conversion.to(Recipients.class, found));
  }

  default CompletableFuture<RetainedPage> retained(
      String filter, @Nullable String after, int limit) {
    return parts().messages().retained(filter, after, limit);
  }

  default CompletableFuture<Published> publish(Message message) {
    return recipients(message.topic())
        .thenCompose(
            found ->
                parts()
                    .messages()
                    .publish(message)
                    .thenApply(level -> new Published(found.count(), level)));
  }

  default void tap(String filter, Tap tap) {
    parts().messages().tap(filter, tap);
  }

  default void untap(String filter, Tap tap) {
    parts().messages().untap(filter, tap);
  }

  /// Returns the recently dropped messages. Omits drops with a newer reason that the deprecated
  /// [Counter] enum cannot express. [History#drops] returns all drops.
  default List<Drop> drops() {
    return parts().history().drops().stream()
        .filter(
            drop -> Stream.of(Counter.values()).anyMatch(old -> old.successor() == drop.reason()))
        .map(drop -> Conversion.to(Drop.class, drop))
        .toList();
  }

  default CompletableFuture<List<TimelineEntry>> timeline(String clientId) {
    return parts()
        .history()
        .timeline(clientId)
        .thenApply(found -> Conversion.each(TimelineEntry.class, found));
  }

  default CompletableFuture<List<Story>> stories(Predicate<Story> filter, int limit) {
    return parts()
        .history()
        .traces(trace -> filter.test(new Story(trace)), limit)
        .thenApply(found -> found.stream().map(Story::new).toList());
  }

  default CompletableFuture<Void> watch(Watch watch) {
    return parts().history().watch(watch.successor());
  }

  default CompletableFuture<Void> unwatch(Watch watch) {
    return parts().history().unwatch(watch.successor());
  }

  default Policy policy() {
    return parts().access().policy();
  }

  default void setPolicy(Policy policy) {
    parts().access().setPolicy(policy);
  }

  default void onUsersChanged(Collection<String> usernames) {
    parts().access().onUsersChanged(usernames);
  }

  default CompletableFuture<@Nullable Client> connected(String clientId) {
    return parts().access().identity(clientId);
  }

  default List<Authentication.Standing> authentication() {
    return Conversion.each(Authentication.Standing.class, parts().access().authentication());
  }

  default void setRewrites(Rewrites rules) {
    parts().access().setRewrites(rules.successor);
  }

  default Rewrites rewrites() {
    return new Rewrites(Conversion.each(RewriteRule.class, parts().access().rewrites().rules()));
  }

  default void setBans(BanList bans, BanList added) {
    parts().access().setBans(bans, added);
  }

  default @Nullable Ban ban(Client client) {
    return parts().access().ban(client);
  }

  default void onFlapping(BiConsumer<String, Duration> listener) {
    parts().access().onFlapping(listener);
  }
}
