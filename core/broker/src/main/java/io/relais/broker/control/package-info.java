/// Manages and stores what operators change while a node is running: access rules, rewrite rules,
/// bans and configuration revisions. This package does not need an HTTP server.
@NullMarked
package io.relais.broker.control;

import org.jspecify.annotations.NullMarked;
