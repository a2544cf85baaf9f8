package io.relais.features.homeassistant;

import io.relais.node.config.FeatureKeys;
import io.relais.node.config.WebAddress;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import org.jspecify.annotations.Nullable;

/// The `home-assistant` configuration section, which the Home Assistant app sets.
public record AppKeys(
    @Key(
            value = "Host name that Home Assistant and other apps use to reach this node.",
            setBy = SetBy.FILE)
        String host,
    @Key(
            value = "Address of the Supervisor's API.",
            defaultValue = "http://supervisor",
            setBy = SetBy.FILE)
        String supervisor,
    @Key(
            value = "The app's `SUPERVISOR_TOKEN`. Without it, the node does not announce itself.",
            secret = true)
        @Nullable String token)
    implements FeatureKeys {
  static final String SECTION = "home-assistant";

  public AppKeys {
    var violations = new Violations();
    String problem = WebAddress.problem(supervisor, true);
    violations.require(problem == null, "supervisor", String.valueOf(problem));
    violations.text("token", token);
    violations.throwIfAny();
  }

  @Override
  public String toString() {
    return "AppKeys[" + host + "]";
  }
}
