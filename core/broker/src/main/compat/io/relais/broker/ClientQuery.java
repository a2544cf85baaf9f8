package io.relais.broker;

import io.relais.broker.access.AddressRange;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.ClientQuery]
@Deprecated
public record ClientQuery(
    @Nullable Boolean connected, @Nullable String username, @Nullable AddressRange address) {}
