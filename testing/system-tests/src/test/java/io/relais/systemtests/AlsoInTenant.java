package io.relais.systemtests;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs a class that starts its own [EmbeddedRelais] twice. In the second run, its clients belong
/// to a tenant, and a neighbouring tenant uses the same client IDs and topics. Settings and API
/// requests must take their names from [TenantRun#topic] and [TenantRun#clientId].
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ClassTemplate
@ExtendWith(TenantRun.Provider.class)
public @interface AlsoInTenant {}
