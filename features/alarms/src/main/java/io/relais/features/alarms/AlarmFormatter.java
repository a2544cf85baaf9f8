package io.relais.features.alarms;

import io.relais.api.Alarm;
import io.relais.api.Channel;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Formats alarms as readable text in one language.
///
/// @param units the singular and plural forms of day, hour, minute and second
record AlarmFormatter(
    char decimalMark,
    String normal,
    String noData,
    String offline,
    String reminder,
    String justNow,
    String lasting,
    String ago,
    String returning,
    String trial,
    List<String> units) {
  static final AlarmFormatter ENGLISH =
      new AlarmFormatter(
          '.',
          "back to normal",
          "no data",
          "offline",
          "Reminder: %s",
          "just now",
          "for %s",
          "%s ago",
          "this alarm keeps recurring; you will be notified again when it has settled",
          "Test from Relais: your alarms will arrive here.",
          List.of("day days", "hour hours", "minute minutes", "second seconds"));

  /// A formatter for each language that the dashboard supports.
  static final Map<String, AlarmFormatter> LANGUAGES =
      Map.of(
          "en",
          ENGLISH,
          "es",
          new AlarmFormatter(
              ',',
              "de nuevo normal",
              "sin datos",
              "sin conexión",
              "Recordatorio: %s",
              "ahora mismo",
              "durante %s",
              "hace %s",
              "se repite; el próximo mensaje llegará cuando se estabilice",
              "Prueba de Relais: sus alarmas llegarán aquí.",
              List.of("día días", "hora horas", "minuto minutos", "segundo segundos")),
          "fr",
          new AlarmFormatter(
              ',',
              "retour à la normale",
              "aucune donnée",
              "hors ligne",
              "Rappel : %s",
              "à l’instant",
              "depuis %s",
              "il y a %s",
              "elle revient sans cesse ; prochain message une fois stabilisée",
              "Test de Relais : vos alarmes arriveront ici.",
              List.of("jour jours", "heure heures", "minute minutes", "seconde secondes")));

  private static final List<TimeUnit> UNITS =
      List.of(TimeUnit.DAYS, TimeUnit.HOURS, TimeUnit.MINUTES, TimeUnit.SECONDS);

  static AlarmFormatter of(@Nullable Channel channel) {
    return channel == null || channel.language() == null
        ? ENGLISH
        : LANGUAGES.getOrDefault(channel.language(), ENGLISH);
  }

  /// Returns the title of a system alarm, which is an alarm about Relais itself.
  static String title(Alarm alarm) {
    return "Relais on "
        + alarm.node()
        + ", "
        + alarm.name().replace('-', ' ')
        + (alarm.subject() == null ? "" : " (" + alarm.subject() + ")");
  }

  /// Describes the observed value and its duration, such as `-4 °C for 5 minutes`.
  String finding(Alarm alarm, Alarm.Watch watch, long seconds) {
    String since = seconds == 0 ? "" : " " + lasting.formatted(time(seconds));
    if (alarm.name().equals(ValueConditions.OFFLINE.name())) {
      return offline + since;
    }
    if (alarm.name().equals(ValueConditions.MISSING.name())) {
      return noData + since;
    }
    if (watch.binary()) {
      return since.isEmpty() ? justNow : since.strip();
    }
    return new BigDecimal(alarm.value(), new MathContext(7))
            .stripTrailingZeros()
            .toPlainString()
            .replace('.', decimalMark)
        + (watch.unit() == null ? "" : " " + watch.unit())
        + since;
  }

  /// Formats a duration in the largest unit that divides it exactly or fits into it at least five
  /// times. For example, 120 seconds become `2 minutes`, 130 seconds stay `130 seconds`, and 310
  /// seconds become `5 minutes`.
  String time(long seconds) {
    TimeUnit unit =
        UNITS.stream()
            .filter(
                candidate ->
                    seconds % candidate.toSeconds(1) == 0 || seconds >= candidate.toSeconds(5))
            .findFirst()
            .orElseThrow();
    long count = seconds / unit.toSeconds(1);
    return count + " " + units.get(UNITS.indexOf(unit)).split(" ", 2)[count == 1 ? 0 : 1];
  }
}
