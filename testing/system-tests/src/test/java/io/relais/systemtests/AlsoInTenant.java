package io.relais.systemtests;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs a test class twice. The class must start its own [EmbeddedRelais]. In the second run, the
/// test's clients belong to a tenant, and a neighbouring tenant uses the same client IDs and
/// topics. In settings and API requests, topics and client IDs need the tenant's prefix, so tests
/// must convert them with [TenantRun#topic] and [TenantRun#clientId].
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ClassTemplate
@ExtendWith(TenantRun.Provider.class)
public @interface AlsoInTenant {}
