package io.relais.node.settings;

import io.relais.broker.Broker;
import io.relais.broker.MaintenanceReasonCodes;
import io.relais.cluster.ChangedDefault;
import io.relais.cluster.Store;
import io.relais.cluster.state.Generation;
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
public final class ChangedDefaults {
  private static final Logger LOG = LoggerFactory.getLogger(ChangedDefaults.class);
  public static final ChangedDefault<Boolean> TENANT_EVICTION =
      new ChangedDefault<>("limits.tenant-eviction", Generation.AFTER_1_1, false, true);
  private static final ChangedDefault<Boolean> LOG_REFUSALS =
      new ChangedDefault<>("log.refusals", Generation.AFTER_1_2, false, true);
  private static final List<ChangedDefault<?>> ALL =
      List.of(
          MaintenanceReasonCodes.DEFAULT,
          Store.SYNC_INTERVAL,
          TENANT_EVICTION,
          LOG_REFUSALS,
          Broker.ANY_ORIGIN_WITH_PASSWORD);

  private ChangedDefaults() {}

  /// Logs each setting for which this installation still uses the default of an earlier release.
  public static void logOldValues(Loaded loaded, Store store) {
    for (ChangedDefault<?> changed : ALL) {
      if (isOld(changed, loaded, store)) {
        LOG.info(
            "{} is {}, because an earlier version created this installation. New installations use {}",
            changed.setting(),
            text(changed.oldValue()),
            text(changed.newValue()));
      }
    }
  }

  /// Returns the effective value of `log.refusals`. The setting is a `boolean` in a published
  /// record, so it cannot be null for "not set". If it is not set, the configuration holds the new
  /// default even in an old installation, so this checks the setting's origin to see whether the
  /// operator has set it.
  static boolean logsRefusals(Loaded loaded, Store store) {
    return loaded.configuration().log().refusals() && !isOld(LOG_REFUSALS, loaded, store);
  }

  private static boolean isOld(ChangedDefault<?> changed, Loaded loaded, Store store) {
    return changed.isOldIn(store)
        && loaded.settings().stream().anyMatch(setting -> applies(changed, setting, loaded));
  }

  /// Returns `setting`, with its value replaced by this installation's default if the operator has
  /// not set it.
  public static Setting resolve(Setting setting, Loaded loaded, Store store) {
    for (ChangedDefault<?> changed : ALL) {
      if (applies(changed, setting, loaded)) {
        return new Setting(setting.key(), text(changed.resolve(null, store)), setting.origin());
      }
    }
    return setting;
  }

  private static boolean applies(ChangedDefault<?> changed, Setting setting, Loaded loaded) {
    return setting.key().equals(changed.setting())
        && setting.origin() instanceof Origin.Standard
        && !loaded.sources().hasOwnDefault(setting.key());
  }

  private static String text(Object value) {
    return switch (value) {
      case Enum<?> constant -> Spelling.kebab(constant);
      case Duration duration -> Units.duration(duration);
      default -> value.toString();
    };
  }
}
