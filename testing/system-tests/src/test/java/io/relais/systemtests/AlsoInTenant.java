package io.relais.systemtests;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs a test class twice. The class must start its own [EmbeddedRelais]. In the second run, its
/// clients belong to a tenant, and a neighbouring tenant uses the same client IDs and topics.
/// Settings and API requests must get their topics and client IDs from [TenantRun#topic] and
/// [TenantRun#clientId].
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ClassTemplate
@ExtendWith(TenantRun.Provider.class)
public @interface AlsoInTenant {}
