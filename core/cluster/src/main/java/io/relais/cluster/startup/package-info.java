/// Inspects the data directory, and finds, creates, joins or recovers the cluster. Start with
/// `Startup`.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.startup;

import org.jspecify.annotations.NullMarked;
