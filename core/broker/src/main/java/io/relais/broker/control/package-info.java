/// What operators set while a node runs, and what is stored for that: access rules, rewrite rules,
/// bans and revisions of the configuration. It needs no HTTP server.
@NullMarked
package io.relais.broker.control;

import org.jspecify.annotations.NullMarked;
