import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Download } from "lucide";
import { call, send } from "../api/call";
import { useAction, useAsked } from "../api/use";
import { t } from "../text";
import { bytes } from "../text/format";
import { Button, Card, Command, Notice, Problem, TextField } from "../ui";
import { save } from "./save";

export function Backup(): JSX.Element {
  const words = t().system;
  const [size, setSize] = useState<number | null>(null);
  const [file, setFile] = useState("relais.zip");
  const [passphrase, setPassphrase] = useState("");
  const secrets = useAsked((signal) => call("GET /store/secrets", { signal }), []).data;
  const backup = useAction(async () => {
    const response = await (passphrase ? send("POST /store/backup", { body: { passphrase } }) : send("GET /store/backup"));
    const blob = await response.blob();
    const name = `relais-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.zip`;
    save(blob, name);
    setFile(name);
    setSize(blob.size);
  });
  return (
    <Card title={words.backup}>
      <div class="stack">
        <p class="quiet">{words.backupAbout}</p>
        {secrets?.any && secrets.keyInBackups && <Notice tone="warn">{words.backupReveals}</Notice>}
        {secrets?.any && !secrets.keyInBackups && (
          // Not masked, because a typing error would show only at the restore.
          <TextField label={words.passphrase} hint={words.passphraseHint} value={passphrase} onInput={setPassphrase} mono />
        )}
        {backup.failure && <Problem of={backup.failure} />}
        <div class="row">
          <Button icon={Download} busy={backup.busy} onClick={() => void backup.run()}>
            {words.backupDownload}
          </Button>
          <span class="quiet small" role="status">
            {backup.busy ? words.backupBusy : size !== null ? words.backupDone(bytes(size)) : null}
          </span>
        </div>
        <p class="quiet">{words.restoreAbout}</p>
        <Command line={`relais store restore ${passphrase ? "--passphrase-file passphrase.txt " : ""}${file} /var/lib/relais`} />
      </div>
    </Card>
  );
}
