import type { JSX } from "preact";
import { encode } from "uqr";
import { t } from "../../text";
import "./home.css";

/** Black on white in both themes, because not every camera reads the reverse. */
export function QrCode({ of }: { of: string }): JSX.Element {
  const { data, size } = encode(of, { ecc: "M", border: 4 });
  const squares = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")));
  return (
    <svg class="home-qr" viewBox={`0 0 ${size} ${size}`} role="img" aria-label={t().boards.qrCode} shape-rendering="crispEdges">
      <rect width={size} height={size} fill="white" />
      <path d={squares.join("")} fill="black" />
    </svg>
  );
}
