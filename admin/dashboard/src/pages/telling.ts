/** Sorts fields so that what a device measures comes before how the device is doing. */
export function byInterest(one: string, other: string): number {
  return rank(one) - rank(other);
}

function rank(field: string): number {
  if (/batt|link_?quality|lqi|rssi|snr|signal|uptime|heap|wifi|last_?seen|update|calibration|device_temp/i.test(field)) {
    return 3;
  }
  return /temp(?!s)|(^|\.)a?power$/i.test(field) && !/colou?r/i.test(field) ? 0 : /volt/i.test(field) ? 2 : 1;
}

/** Whether a field only tells how the device is doing. */
export function isDiagnostic(field: string): boolean {
  return rank(field) === 3;
}
