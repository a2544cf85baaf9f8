package io.relais.systemtests.releases;

import static io.relais.systemtests.releases.Interfaces.REQUIRES;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Lists the configuration settings. They are read from `relais config reference`, which prints the
/// schema that a node uses to read its configuration.
final class KeyFacts {
  private static final Pattern SECTION = Pattern.compile("## `(.+)`");
  private static final Pattern VARIANT = Pattern.compile("With `type: (.+)`:");
  private static final Pattern ROW = Pattern.compile("\\| `([^`]+)` \\| (.+?) \\| (.+?) \\|(.*)");
  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");
  private static final Set<String> NO_DEFAULT = Set.of("required", "must be given");

  /// Settings of type `text` whose description lists the allowed values.
  private static final Pattern LISTED_IN_WORDS =
      Pattern.compile("webhooks\\[]\\.events|bridges\\.NAME\\.protocol");

  private KeyFacts() {}

  static List<String> of(Build build) {
    List<String> facts = new ArrayList<>();
    String reference = build.output("config reference");
    String ofType = "";
    for (String line : reference.substring(reference.indexOf("## Keys")).lines().toList()) {
      Matcher section = SECTION.matcher(line);
      Matcher row = ROW.matcher(line);
      Matcher variant = VARIANT.matcher(line);
      if (section.matches()) {
        ofType = "";
        facts.add("key " + section.group(1));
        facts.add("key " + section.group(1).replaceFirst("(\\[]|\\.NAME)$", ""));
      } else if (variant.matches()) {
        ofType = " of type " + variant.group(1);
      } else if (row.matches()) {
        addKey(row.group(1), row.group(2), row.group(4), facts);
        addToSection(row.group(1), ofType, NO_DEFAULT.contains(row.group(3)), facts);
      }
    }
    return facts;
  }

  private static void addKey(String key, String type, String rest, List<String> facts) {
    String subject = "key " + key;
    facts.add(subject);
    if (type.startsWith("list of ")) {
      facts.add(subject + " is a list");
    }
    String element = type.replace("list of ", "");
    if (element.startsWith("`")) {
      addValues(subject, element, facts);
    } else if (!element.equals("see below")) {
      facts.add(subject + " type " + element);
    }
    if (LISTED_IN_WORDS.matcher(key).matches()) {
      addValues(subject, rest, facts);
    }
  }

  /// Adds lines for the compatibility check ([Interfaces]) that say that a configuration section
  /// has this setting, and whether the section requires it. If the section has a `type`, such as an
  /// `http` authorization source, the lines name that type, because each type has its own settings.
  private static void addToSection(
      String key, String ofType, boolean isRequired, List<String> facts) {
    int dot = key.lastIndexOf('.');
    if (dot < 0) {
      return;
    }
    String section = "key " + key.substring(0, dot) + ofType;
    String name = key.substring(dot + 1);
    if (!ofType.isEmpty()) {
      facts.add(section);
      facts.add(section + " has " + name);
    }
    if (isRequired) {
      facts.add(section + REQUIRES + name);
    }
  }

  private static void addValues(String subject, String text, List<String> facts) {
    QUOTED
        .matcher(text)
        .results()
        .forEach(match -> facts.add(subject + " value " + match.group(1)));
  }
}
