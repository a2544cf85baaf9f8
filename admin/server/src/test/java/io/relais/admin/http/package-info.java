@NullMarked
package io.relais.admin.http;

import org.jspecify.annotations.NullMarked;
