package io.relais.broker.session;

import io.relais.broker.access.Authentication;
import io.relais.broker.access.Policy;
import io.relais.broker.client.ClientMemory;
import io.relais.broker.events.ClientEvents;
import io.relais.broker.events.ConnectionReports;
import io.relais.broker.events.SystemTopics;
import io.relais.broker.forwarding.AppliedMessages;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.HugePackets;
import io.relais.broker.outbound.Dispatchers;
import io.relais.broker.rate.Rates;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.settings.LiveTopicOptions;
import io.relais.broker.trace.Watches;
import io.relais.cluster.Store;

/// Everything that the connections of a broker share. Only the classes that construct other
/// components use this record: `Connection`, [Session] and `Administration`. They pass each
/// component only the services that it needs.
///
/// Owner: none, immutable.
public record Services(
    BrokerSettings settings,
    LiveRules rules,
    LiveTopicOptions topicOptions,
    Store store,
    SubscriptionTree tree,
    RemoteNodes remote,
    AppliedMessages applied,
    Dispatchers dispatchers,
    SessionRegistry sessionRegistry,
    Authentication authentication,
    Rates rates,
    ClientEvents events,
    ConnectionReports reports,
    HugePackets hugePackets,
    ClientMemory clientMemory,
    ConfiguredQueues configuredQueues,
    SystemTopics system,
    Watches watches) {

  /// A copy with other settings, for new connections.
  public Services with(BrokerSettings other) {
    return with(other, rules);
  }

  /// Returns a copy without access rules, bans, rewrite rules, interceptors or tenants, for this
  /// node's bridges.
  public Services withoutRules() {
    return with(settings, new LiveRules(Policy.OPEN));
  }

  private Services with(BrokerSettings otherSettings, LiveRules otherRules) {
    return new Services(
        otherSettings,
        otherRules,
        topicOptions,
        store,
        tree,
        remote,
        applied,
        dispatchers,
        sessionRegistry,
        authentication,
        rates,
        events,
        reports,
        hugePackets,
        clientMemory,
        configuredQueues,
        system,
        watches);
  }

  public FilterCheck newFilterCheck() {
    return new FilterCheck(settings, rules.rewrites(), rules.policy(), store, configuredQueues);
  }
}
