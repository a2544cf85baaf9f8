/// `relais bench`: generates load on a fixed schedule without waiting for responses, and reports
/// the results.
@NullMarked
package io.relais.cli.bench;

import org.jspecify.annotations.NullMarked;
