package io.relais.systemtests;

import io.relais.protocol.Mount;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;

/// One of the two runs of a test class that is annotated with [AlsoInTenant]. Such a class runs on
/// one thread and starts its nodes in field initializers and methods, so a thread-local records
/// which run is active.
public record TenantRun(boolean isInTenant)
    implements ClassTemplateInvocationContext,
        BeforeClassTemplateInvocationCallback,
        AfterClassTemplateInvocationCallback {
  static final Mount MOUNT = new Mount("acme/");
  private static final ThreadLocal<Boolean> IS_ACTIVE = ThreadLocal.withInitial(() -> false);

  static final class Provider implements ClassTemplateInvocationContextProvider {
    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
      return true;
    }

    @Override
    public Stream<TenantRun> provideClassTemplateInvocationContexts(ExtensionContext context) {
      return Stream.of(new TenantRun(false), new TenantRun(true));
    }
  }

  static boolean isActive() {
    return IS_ACTIVE.get();
  }

  /// Converts a topic or filter that the test's clients use to the form that an operator sees. In
  /// the run with a tenant, this adds the tenant's prefix.
  public static String topic(String localTopic) {
    return isActive() ? MOUNT.mounted(localTopic) : localTopic;
  }

  /// Returns the client ID under which an operator sees one of the test's clients.
  public static String clientId(String localId) {
    return isActive() ? MOUNT.mountedId(localId) : localId;
  }

  @Override
  public String getDisplayName(int invocation) {
    return isInTenant ? "in a tenant" : "without tenants";
  }

  @Override
  public List<Extension> getAdditionalExtensions() {
    return List.of(this);
  }

  @Override
  public void beforeClassTemplateInvocation(ExtensionContext context) {
    IS_ACTIVE.set(isInTenant);
  }

  @Override
  public void afterClassTemplateInvocation(ExtensionContext context) {
    IS_ACTIVE.remove();
  }
}
