package io.relais.cli.screens;

import java.util.Map;
import java.util.stream.Stream;

/// A language of the terminal UI. The constants have the same order as the translations in [Text]
/// and [Phrases].
enum Language {
  ENGLISH("English"),
  FRENCH("Français"),
  SPANISH("Español");

  final String nativeName;

  Language(String nativeName) {
    this.nativeName = nativeName;
  }

  /// Reads the locale directly from the environment variables, because Java ignores a locale that
  /// is not installed.
  static Language of(Map<String, String> environment) {
    String locale =
        Stream.of("LC_ALL", "LC_MESSAGES", "LANG")
            .map(name -> environment.getOrDefault(name, ""))
            .filter(value -> !value.isEmpty())
            .findFirst()
            .orElse("");
    return switch (locale.replaceFirst("[_.@].*", "")) {
      case "fr" -> FRENCH;
      case "es" -> SPANISH;
      default -> ENGLISH;
    };
  }

  String pick(String english, String french, String spanish) {
    return switch (this) {
      case ENGLISH -> english;
      case FRENCH -> french;
      case SPANISH -> spanish;
    };
  }
}
