/// Finds the subscribers of a topic, chooses the members of shared subscriptions, and carries a
/// message to the event loops of its subscribers. Start with `Router` and `Distributor`.
///
/// This package is internal. It may use `client` and `loop`, and reaches higher layers only through
/// `Subscriber` and `RemoteSubscriber`.
@NullMarked
package io.relais.broker.routing;

import org.jspecify.annotations.NullMarked;
