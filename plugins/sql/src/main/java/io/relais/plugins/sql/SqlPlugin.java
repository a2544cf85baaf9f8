package io.relais.plugins.sql;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Provides PostgreSQL, MySQL and MariaDB as a sink, a user directory or a permission source.
public final class SqlPlugin implements Plugin {
  @Override
  public String name() {
    return "sql";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(
        new Extension("postgresql", "PostgreSQL / TimescaleDB", PostgresSinkSettings.class),
        new Extension("mysql", "MySQL / MariaDB", MysqlSinkSettings.class),
        new Extension("sql", "Users in PostgreSQL, MySQL or MariaDB", SqlDirectorySettings.class),
        new Extension(
            "sql", "Permissions in PostgreSQL, MySQL or MariaDB", SqlPermissionsSettings.class));
  }
}
