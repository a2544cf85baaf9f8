/// The settings that the broker reads: the `mqtt`, `limits` and `traces` sections of the
/// configuration, and what the node derives from other sections.
@NullMarked
package io.relais.broker.settings;

import org.jspecify.annotations.NullMarked;
