/// The most recent errors and undelivered messages of data rules, sinks and connectors.
@NullMarked
package io.relais.rules;

import org.jspecify.annotations.NullMarked;
