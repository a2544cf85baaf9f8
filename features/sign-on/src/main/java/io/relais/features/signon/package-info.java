/// Single sign-on with OpenID Connect.
@NullMarked
package io.relais.features.signon;

import org.jspecify.annotations.NullMarked;
