/// Snapshots of clients, subscriptions and subscribers, as plain values for operators.
@NullMarked
package io.relais.broker.view;

import org.jspecify.annotations.NullMarked;
