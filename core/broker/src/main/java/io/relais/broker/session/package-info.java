/// The sessions of connected clients, and their subscriptions. Start with `Session`.
///
/// This package is internal. It may use `inbound`, `outbound` and the layers below them, and
/// reaches its connection only through `SessionConnection`.
@NullMarked
package io.relais.broker.session;

import org.jspecify.annotations.NullMarked;
