package io.relais.node;

import io.relais.broker.MaintenanceReasonCodes;
import io.relais.cluster.ChangedDefault;
import io.relais.cluster.Store;
import io.relais.server.config.Loaded;
import io.relais.server.config.Origin;
import io.relais.server.config.Setting;
import io.relais.server.config.Spelling;
import io.relais.spi.Units;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shows the operator which value of each [ChangedDefault] applies to this installation.
final class ChangedDefaults {
  private static final Logger LOG = LoggerFactory.getLogger(ChangedDefaults.class);
  private static final List<ChangedDefault<?>> ALL =
      List.of(MaintenanceReasonCodes.DEFAULT, Store.SYNC_INTERVAL, TenantsFeature.EVICTION);

  private ChangedDefaults() {}

  /// Logs each old default that applies.
  static void logOldValues(Loaded loaded, Store store) {
    for (ChangedDefault<?> changed : ALL) {
      if (changed.isOldIn(store)
          && loaded.settings().stream().anyMatch(setting -> applies(changed, setting))) {
        LOG.info(
            "{} is {}, because an earlier version created this installation. New installations use {}",
            changed.setting(),
            text(changed.oldValue()),
            text(changed.newValue()));
      }
    }
  }

  /// The same setting, with the default of this installation if the operator has not set it.
  static Setting resolve(Setting setting, Store store) {
    for (ChangedDefault<?> changed : ALL) {
      if (applies(changed, setting)) {
        return new Setting(setting.key(), text(changed.resolve(null, store)), setting.origin());
      }
    }
    return setting;
  }

  private static boolean applies(ChangedDefault<?> changed, Setting setting) {
    return setting.key().equals(changed.setting()) && setting.origin() instanceof Origin.Standard;
  }

  private static String text(Object value) {
    return switch (value) {
      case Enum<?> constant -> Spelling.kebab(constant);
      case Duration duration -> Units.duration(duration);
      default -> value.toString();
    };
  }
}
