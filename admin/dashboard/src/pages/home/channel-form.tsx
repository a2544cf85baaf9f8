import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Send } from "lucide";
import { call } from "../../api/call";
import type { Channel, ChannelTrial } from "../../api/types";
import { useAction } from "../../api/use";
import { ROOT } from "../../root";
import { language, LANGUAGES, t } from "../../text";
import { Button, CheckField, cut, Dialog, FormActions, Notice, Problem, SelectField, TextField } from "../../ui";
import { DeclaredWarning } from "../declared";
import { submitting } from "./submitting";
import { unchanged, useReadAtOpening } from "../../api/versions";

type Kind = Channel["type"];

const FIELDS = ["to", "url", "username", "secret", "from"] as const;
const MORE = ["dashboardUrl", "ca", "certificate", "certificateKey", "ehloName"] as const;

/** On ntfy.sh, the topic is the only secret. */
function newTopic(): string {
  return `relais-${Array.from(crypto.getRandomValues(new Uint32Array(3)), (part) => part.toString(36)).join("")}`;
}

/** A phone cannot open an address on this machine, or one of Home Assistant's ingress. */
function dashboardUrl(): string | undefined {
  return /^(localhost|127\..*|\[::1\])$/.test(location.hostname) || ROOT.includes("/hassio_ingress/") ? undefined : location.origin + ROOT;
}

function hasSetting(type: Kind, field: (typeof MORE)[number]): boolean {
  return field === "ehloName" ? type === "email" : type !== "mqtt" && !(type === "heartbeat" && field === "dashboardUrl");
}

function blank(type: Kind): Channel {
  if (type === "heartbeat") {
    return { type };
  }
  return { type, language: language.value, dashboardUrl: dashboardUrl(), ...(type === "ntfy" && { to: newTopic(), url: "https://ntfy.sh" }) };
}

function settingsOf(channel: Channel): Channel {
  return { ...channel, problem: null };
}

type Props = { of?: Channel; isForAlarm?: boolean; taken: readonly Channel[]; onSaved: (name: string) => void; onClose: () => void };

export function ChannelDialog({ of, isForAlarm, taken, onSaved, onClose }: Props): JSX.Element {
  const words = t().notifications;
  const [name, setName] = useState(of?.name ?? (taken.length === 0 ? words.phone : ""));
  const [body, setBody] = useState(() => of ?? blank("ntfy"));
  // Only its version shows that somebody has changed the secret.
  const opened = useReadAtOpening(async () => (of ? unchanged(call("GET /channels/{name}", { path: { name } }), settingsOf(of), settingsOf) : null));
  const [tested, setTested] = useState<{ body: Channel; trial: ChannelTrial } | null>(null);
  const trial = tested?.body === body ? tested.trial : null;
  const sending = useAction(async (isTest: boolean) => {
    setTested(null);
    if (isTest) {
      setTested({ body, trial: await call("POST /channels/{name}/test", { path: { name: name.trim() || "test" }, body }) });
    } else {
      const path = { name: name.trim() };
      await call("PUT /channels/{name}", { path, body, basedOn: await opened });
      onSaved(name.trim());
      onClose();
    }
  });
  const { failure } = sending;
  const labels: Partial<Record<(typeof FIELDS)[number], string>> = words.services[body.type];
  const isHeartbeat = body.type === "heartbeat";
  const services = Object.entries(words.services).filter(([type]) => !isForAlarm || type !== "heartbeat");
  const isRedirected = !!of && ((body.url ?? "").trim() !== (of.url ?? "") || !body.insecure !== !of.insecure || (body.ca ?? "") !== (of.ca ?? ""));
  const isTaken = !of && taken.some((one) => one.name === name.trim());
  return (
    <Dialog title={of ? cut(name) : words.addChannel} onClose={onClose}>
      <form class="form" onSubmit={submitting(() => sending.run(false))}>
        {of && <DeclaredWarning kind="channels" name={name} />}
        <SelectField
          label={words.service}
          hint={words.services[body.type].hint}
          value={body.type}
          error={failure?.at("type")}
          options={services.map(([type, one]) => [type as Kind, one.name] as const)}
          onChange={(type) => setBody(blank(type))}
        />
        {FIELDS.filter((field) => labels[field]).map((field) => (
          <TextField
            key={field}
            label={labels[field] ?? ""}
            hint={of?.type === body.type && (field === "secret" || (field === "url" && !of.url)) && (field === "secret" && isRedirected && !body.secret ? words.losesSecret : words.keepsSecret)}
            type={field === "secret" ? "password" : "text"}
            autocomplete={field === "secret" ? "new-password" : "off"}
            value={body[field] ?? ""}
            error={failure?.at(field)}
            onInput={(text) => setBody({ ...body, [field]: text || null })}
          />
        ))}
        {isHeartbeat && (
          <TextField
            label={words.interval}
            type="number"
            placeholder="30"
            value={String(body.intervalSeconds ?? "")}
            error={failure?.at("intervalSeconds")}
            onInput={(text) => setBody({ ...body, intervalSeconds: text ? Number(text) : undefined })}
          />
        )}
        {/^(http|smtp):/.test(body.url ?? "") && (
          <CheckField label={words.insecure} checked={!!body.insecure} onChange={(insecure) => setBody({ ...body, insecure })} />
        )}
        <details open={MORE.some((field) => failure?.at(field)) || undefined}>
          <summary>{t().telemetry.moreKeys}</summary>
          <div class="form">
            {!isHeartbeat && (
              <SelectField
                label={t().frame.language}
                value={body.language ?? "en"}
                options={Object.entries(LANGUAGES)}
                onChange={(chosen) => setBody({ ...body, language: chosen })}
              />
            )}
            {MORE.filter((field) => hasSetting(body.type, field)).map((field) => (
              <TextField
                key={field}
                label={words.channelKeys[field]}
                value={body[field] ?? ""}
                error={failure?.at(field)}
                onInput={(text) => setBody({ ...body, [field]: text.trim() || undefined })}
                mono
              />
            ))}
          </div>
        </details>
        {!of && (
          <TextField label={words.channelName} value={name} onInput={setName} error={isTaken ? words.taken : failure?.at("name")} required />
        )}
        {!isHeartbeat && (
          <CheckField label={words.nodeAlarms} checked={!!body.nodeAlarms} onChange={(nodeAlarms) => setBody({ ...body, nodeAlarms })} />
        )}
        {failure && !failure.problem?.errors && <Problem of={failure} />}
        {trial && <Notice tone={trial.problem ? "bad" : "good"}>{trial.problem ?? (isHeartbeat ? words.heartbeatSent : words.testSent)}</Notice>}
        <div>
          <Button icon={Send} busy={sending.busy} onClick={() => void sending.run(true)}>
            {words.test}
          </Button>
        </div>
        <FormActions onCancel={onClose} verb={words.saveChannel} busy={sending.busy} disabled={isTaken} />
      </form>
    </Dialog>
  );
}
