/**
 * Replaces the settings in a message, like `webhooks.1.headers.0.value`, with the labels of their fields.
 *
 * @param section the setting that contains the entries, like `webhooks` or `telemetry.sinks`
 */
export function withFieldNames(message: string, section: string, labelOf: (key: string) => string): string {
  const setting = new RegExp(`(?<![\\w.])${section.replaceAll(".", "\\.")}\\.[\\w-]+((?:\\.[\\w-]+)+)`, "g");
  return message.replace(setting, (_, path: string) =>
    path
      .slice(1)
      .split(".")
      .map((key) => (/^\d+$/.test(key) ? String(Number(key) + 1) : labelOf(key)))
      .join(" › "),
  );
}
