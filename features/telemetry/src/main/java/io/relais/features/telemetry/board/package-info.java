/// Boards and their tiles. Start with `BoardEndpoints`, and then `BoardReader`.
@NullMarked
package io.relais.features.telemetry.board;

import org.jspecify.annotations.NullMarked;
