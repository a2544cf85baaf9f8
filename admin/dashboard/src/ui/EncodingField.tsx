import type { JSX } from "preact";
import { t } from "../text";
import { SelectField } from "./Field";

/** The code pages in which spreadsheets save plain CSV. A byte order mark takes precedence, so UTF-16 needs no entry. */
const CODE_PAGES = [
  "windows-1252",
  "windows-1250",
  "windows-1251",
  "windows-1253",
  "windows-1254",
  "windows-1255",
  "windows-1256",
  "windows-1257",
  "windows-1258",
  "windows-874",
  "ISO-8859-15",
  "Shift_JIS",
  "GB18030",
  "Big5",
  "EUC-KR",
];

export const DEFAULT_ENCODING = "UTF-8";

/** Chooses the encoding in which the node reads an uploaded file. */
export function EncodingField({ value, onChange }: { value: string; onChange: (value: string) => void }): JSX.Element {
  const words = t().common;
  return (
    <SelectField
      label={words.encoding}
      hint={words.encodingHint}
      value={value}
      options={[DEFAULT_ENCODING, ...CODE_PAGES].map((name) => [name, name])}
      onChange={onChange}
    />
  );
}
