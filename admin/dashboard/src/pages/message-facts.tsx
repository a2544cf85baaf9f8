import type { JSX } from "preact";
import { t } from "../text";
import { duration } from "../text/format";
import { Ago, Name, Time } from "../ui";
import type { Recorded } from "./topic-history";

/** When a message came. A retained one can be much older than the page. */
export function Arrival({ of }: { of: Recorded }): JSX.Element {
  const iso = new Date(of.at).toISOString();
  return of.retain ? (
    <>
      <Ago of={iso} /> · <Time of={iso} />
    </>
  ) : (
    <Time of={iso} exact />
  );
}

/** The properties of MQTT 5 that a message has. */
export function propertyFacts({ properties: of }: Recorded): [string, JSX.Element][] {
  const words = t().home.properties;
  const texts: [string, string | null | undefined][] = [
    [words.contentType, of?.contentType],
    [words.responseTopic, of?.responseTopic],
    [words.correlationData, of?.correlationData],
    [words.expiry, of?.messageExpirySeconds ? duration(of.messageExpirySeconds) : null],
    ...(of?.user ?? []).map((pair): [string, string] => [words.user, pair.join(": ")]),
  ];
  return texts.filter(([, text]) => text).map(([name, text]) => [name, <Name of={text} mono />]);
}
