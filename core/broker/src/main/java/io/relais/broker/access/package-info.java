/// Who may connect, publish, subscribe and receive: authentication sources, access policies and
/// bans.
@NullMarked
package io.relais.broker.access;

import org.jspecify.annotations.NullMarked;
