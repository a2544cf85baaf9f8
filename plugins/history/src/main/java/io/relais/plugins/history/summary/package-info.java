/// Maintains summaries: aggregates per time bucket, which speed up queries and can outlive the raw
/// points. Start with `SummaryCache`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.summary;

import org.jspecify.annotations.NullMarked;
