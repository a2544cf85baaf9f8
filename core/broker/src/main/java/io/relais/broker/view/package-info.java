/// What operators see of clients, subscriptions and subscribers: plain values, taken at one moment.
@NullMarked
package io.relais.broker.view;

import org.jspecify.annotations.NullMarked;
