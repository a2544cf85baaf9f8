import { useRef, useState } from "preact/hooks";
import { send as request } from "../api/call";
import { isSame } from "../api/same";
import type { UsersImported } from "../api/types";
import { useAction } from "../api/use";
import { conflict } from "../api/versions";
import { t } from "../text";
import { bytes, num } from "../text/format";
import { Button, CheckField, Dialog, Name, Notice, Problem, SelectField, toast, visible } from "../ui";
import { DEFAULT_ENCODING, EncodingField } from "../ui/EncodingField";
import { FileField } from "../ui/FileField";
import { type Columns, UserColumns, UserRows } from "./user-import-columns";

/** What the API takes. */
const FILE_MAX = 1 << 20;
/** Refusals that are drawn; there may be 10,000, and who sees these knows what to mend. */
const REFUSALS_MAX = 500;

type Format = "csv" | "json" | "mosquitto";
const TYPES: Record<Format, string> = { csv: "text/csv", json: "application/json", mosquitto: "text/plain" };

/** The node decodes the bytes: a browser would replace what is not UTF-8, even in a password. */
type File = { name: string; bytes: ArrayBuffer; encoding: string; columns?: Columns };

/** What a file looks like. */
function formatOf({ name, bytes: content }: File): Format {
  const text = new TextDecoder().decode(content.slice(0, 4096)).replace(/[\0\ufffd]/g, "");
  if (/\.json$/i.test(name) || text.trimStart().startsWith("[")) {
    return "json";
  }
  return /\.[ct]sv$/i.test(name) || /^"?username"?[,;\t]/im.test(text) ? "csv" : "mosquitto";
}

/** Users out of a file: it is looked through first, and says what would come of each line. */
export function UserImport({ onImported, onClose }: { onImported(): void; onClose(): void }) {
  const words = t().access.users;
  const [file, setFile] = useState<File | null>(null);
  const [tooLarge, setTooLarge] = useState<number | null>(null);
  const [format, setFormat] = useState<Format>("csv");
  const [replace, setReplace] = useState(false);
  const [seen, setSeen] = useState<UsersImported | null>(null);
  const [changesDeclared, setChangesDeclared] = useState(false);
  const send = async (of: File, as: Format, over: boolean, dryRun: boolean) => {
    const response = await request("POST /users/import", {
      query: { format: as, encoding: of.encoding, ...of.columns, replace: over, dryRun },
      raw: { type: TYPES[as], content: of.bytes },
    });
    setChangesDeclared(response.headers.has("Relais-Declared"));
    return (await response.json()) as UsersImported;
  };
  const looks = useRef(0);
  const look = useAction(async (of: File, as: Format, over: boolean) => {
    const turn = ++looks.current;
    setSeen(null);
    const found = await send(of, as, over, true);
    if (turn === looks.current) {
      setSeen(found);
    }
  });
  const take = useAction(async () => {
    const current = await send(file!, format, replace, true);
    if (!isSame(current, seen)) {
      setSeen(current);
      throw conflict(words.previewOutdated);
    }
    const done = await send(file!, format, replace, false);
    onImported();
    toast(words.imported(num(done.added), num(done.replaced)));
    if (done.refused === 0) {
      onClose();
    } else {
      setSeen(done);
    }
  });
  const failure = take.failure ?? look.failure;
  const willTake = seen === null ? 0 : seen.added + seen.replaced;
  return (
    <Dialog title={words.importTitle} wide onClose={onClose}>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault();
          if (seen?.dryRun) {
            void take.run();
          }
        }}
      >
        <p class="quiet">{words.importAbout}</p>
        <FileField
          label={words.file}
          hint={words.fileHint}
          error={tooLarge === null ? undefined : words.fileTooLarge(bytes(tooLarge), bytes(FILE_MAX))}
          accept=".csv,.tsv,.json,.txt,.passwd,text/*,application/json"
          onChange={async (chosen) => {
            setSeen(null);
            setFile(null);
            setTooLarge(chosen && chosen.size > FILE_MAX ? chosen.size : null);
            if (chosen && chosen.size <= FILE_MAX) {
              const read = { name: chosen.name, bytes: await chosen.arrayBuffer(), encoding: DEFAULT_ENCODING };
              const as = formatOf(read);
              setFile(read);
              setFormat(as);
              void look.run(read, as, replace);
            }
          }}
        />
        {file && (
          <>
            <SelectField
              label={words.format}
              value={format}
              onChange={(as) => {
                setFormat(as);
                void look.run(file, as, replace);
              }}
              options={[
                ["csv", words.formats.csv],
                ["json", words.formats.json],
                ["mosquitto", words.formats.mosquitto],
              ]}
            />
            <EncodingField
              value={file.encoding}
              onChange={(encoding) => {
                setFile({ ...file, encoding });
                void look.run({ ...file, encoding }, format, replace);
              }}
            />
            {format === "csv" && (
              <UserColumns
                onChange={(columns) => {
                  setFile({ ...file, columns });
                  void look.run({ ...file, columns }, format, replace);
                }}
              />
            )}
            <CheckField
              label={words.replace}
              checked={replace}
              onChange={(over) => {
                setReplace(over);
                void look.run(file, format, over);
              }}
            />
          </>
        )}
        {failure && <Problem of={failure} />}
        {look.busy && <p role="status">{t().common.loading}</p>}
        {seen && (
          <>
            <Notice tone={seen.refused > 0 ? "warn" : "good"}>
              {(seen.dryRun ? words.would : words.did)(num(seen.added), num(seen.replaced), num(seen.refused))}
            </Notice>
            {seen.firstRows && <UserRows of={seen.firstRows} />}
            {changesDeclared && <Notice tone="warn">{t().declared.warningForSeveral}</Notice>}
            {seen.refusals.length > 0 && (
              <ol class="boxed refusals" tabIndex={0} aria-label={words.refusals}>
                {seen.refusals.slice(0, REFUSALS_MAX).map((one) => (
                  <li>
                    <span class="quiet num">{words.lineNumber(num(one.line))}</span>
                    <span>
                      <strong>
                        <Name of={one.username} />
                      </strong>{" "}
                      {visible(one.reason)}
                    </span>
                  </li>
                ))}
                {seen.refusals.length > REFUSALS_MAX && (
                  <li class="quiet">{words.moreLines(num(seen.refusals.length - REFUSALS_MAX))}</li>
                )}
              </ol>
            )}
          </>
        )}
        <div class="form-actions">
          <Button onClick={onClose}>{seen && !seen.dryRun ? t().common.close : t().common.cancel}</Button>
          {seen?.dryRun && willTake > 0 && (
            <Button kind="primary" type="submit" busy={take.busy}>
              {words.importVerb(willTake, num(willTake))}
            </Button>
          )}
        </div>
      </form>
    </Dialog>
  );
}
