/// Runs every kind of sink, a webhook and a bridge through the same faults. Start with
/// `DestinationFaultsTest`.
@NullMarked
package io.relais.systemtests.destinations;

import org.jspecify.annotations.NullMarked;
