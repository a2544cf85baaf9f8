/// Accounts, API keys and signing in.
@NullMarked
package io.relais.admin.account;

import org.jspecify.annotations.NullMarked;
