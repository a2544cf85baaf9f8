import type { Certificate } from "../api/types";
import { t } from "../text";
import { Facts, Name, State, Time } from "../ui";

const SOON_DAYS = 14;

export function CertificateFacts({ of }: { of: Certificate }) {
  const words = t().system.certificate;
  const days = Math.floor((Date.parse(of.expiresAt) - Date.now()) / 86_400_000);
  return (
    <Facts
      of={[
        [words.names, <Name of={of.names.join(", ") || of.subject} />],
        [words.issuer, <Name of={of.issuer} />],
        [
          words.until,
          <State tone={days < 0 ? "bad" : days < SOON_DAYS ? "warn" : "good"}>
            <Time of={of.expiresAt} /> ({days < 0 ? words.expired : words.left(days)})
          </State>,
        ],
      ]}
    />
  );
}
