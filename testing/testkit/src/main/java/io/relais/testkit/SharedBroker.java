package io.relais.testkit;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/// Provides tests with a `Clients` parameter. All test classes in this JVM share one broker, which
/// the first test starts and which stops at the end of the run. A failure report shows the packets
/// that the test's clients exchanged.
final class SharedBroker
    implements ClassTemplateInvocationContext, ParameterResolver, TestExecutionExceptionHandler {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(SharedBroker.class);

  /// Runs a test class once per broker setup. The first setup is a single broker. If Relais runs in
  /// this JVM, the class also runs against a cluster of three nodes, and with its clients in a
  /// tenant.
  static final class Each implements ClassTemplateInvocationContextProvider {
    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
      return true;
    }

    @Override
    public Stream<SharedBroker> provideClassTemplateInvocationContexts(ExtensionContext context) {
      return Stream.concat(
          Stream.of(new SharedBroker("one broker", BrokerUnderTest::start)),
          BrokerUnderTest.embedding().stream()
              .flatMap(
                  relais ->
                      Stream.of(
                          new SharedBroker("three nodes", relais::startCluster),
                          new SharedBroker("in a tenant", relais::startInTenant))));
    }
  }

  private final String name;
  private final Supplier<BrokerUnderTest> start;

  private SharedBroker(String name, Supplier<BrokerUnderTest> start) {
    this.name = name;
    this.start = start;
  }

  @Override
  public String getDisplayName(int invocation) {
    return name;
  }

  @Override
  public List<Extension> getAdditionalExtensions() {
    return List.of(this);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Clients.class;
  }

  @Override
  public Clients resolveParameter(ParameterContext parameter, ExtensionContext context) {
    BrokerUnderTest broker =
        context
            .getRoot()
            .getStore(NAMESPACE)
            .computeIfAbsent(name, _ -> start.get(), BrokerUnderTest.class);
    Clients clients = new Clients(broker);
    // JUnit closes the objects in a store when the store's context ends, which here is the end of
    // the test.
    context.getStore(NAMESPACE).put("clients", clients);
    return clients;
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    Clients clients = context.getStore(NAMESPACE).get("clients", Clients.class);
    if (clients != null) {
      clients.explain(failure);
    }
    throw failure;
  }
}
