package io.relais.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Marks a test class whose methods take a [Clients] parameter. The methods run concurrently
/// against one shared broker, so that waiting for keep-alives or expiries takes no longer than the
/// longest single wait. Each class runs three times: on one node, with its clients spread over
/// three nodes, and in a tenant while a second tenant ([Neighbour]) uses the same client IDs and
/// topics.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ClassTemplate
@ExtendWith(SharedBroker.Each.class)
@Execution(ExecutionMode.CONCURRENT)
public @interface AgainstBroker {}
