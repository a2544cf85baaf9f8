/// Maintains the summaries that speed up queries and outlive the points. Start with `SummaryCache`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.summary;

import org.jspecify.annotations.NullMarked;
