import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { UsersImportedRow } from "../api/types";
import { t } from "../text";
import { num } from "../text/format";
import { Card, cut, Name, Table, TextField } from "../ui";

/** The titles of a CSV file's columns. An empty title stands for the usual one. */
export type Columns = Record<"usernameColumn" | "passwordColumn" | "groupsColumn", string>;

/** Reports the titles when a field is left, because each report uploads the file. */
export function UserColumns({ onChange }: { onChange: (columns: Columns) => void }): JSX.Element {
  const words = t().access.users;
  const [columns, setColumns] = useState<Columns>({ usernameColumn: "", passwordColumn: "", groupsColumn: "" });
  return (
    <div class="grid-3" onChange={() => onChange(columns)}>
      {(["usernameColumn", "passwordColumn", "groupsColumn"] as const).map((key) => (
        <TextField
          label={words[key]}
          placeholder={key.replace("Column", "")}
          value={columns[key]}
          onInput={(title) => setColumns({ ...columns, [key]: title })}
        />
      ))}
    </div>
  );
}

/** Shows the first users of a file as the node has read them. */
export function UserRows({ of }: { of: readonly UsersImportedRow[] }): JSX.Element | null {
  const words = t().access.users;
  const groupsOf = ({ groups, exists }: UsersImportedRow): string =>
    groups?.length ? cut(groups.join(", ")) : exists && !groups ? words.groupsKept : t().common.none;
  return of.length === 0 ? null : (
    <Card flush>
      <Table
        label={t().telemetry.preview}
        rows={of}
        rowKey={(row) => row.line}
        columns={[
          { key: "line", title: t().imports.file, width: "8rem", cell: (row) => words.lineNumber(num(row.line)) },
          { key: "username", title: t().common.username, cell: (row) => <Name of={row.username} /> },
          { key: "groups", title: words.groups, cell: groupsOf },
        ]}
      />
    </Card>
  );
}
