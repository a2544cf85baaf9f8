import { useEffect, useState } from "preact/hooks";
import { call, Failure } from "../api/call";
import { ended, forget, keep, session } from "../api/session";
import { leaveForProvider } from "../api/single-sign-on";
import { useAction, useAsked } from "../api/use";
import { t } from "../text";
import { Button, CheckField, Notice, Problem, TextField, toast } from "../ui";
import { LanguageMenu, ThemeMenu } from "./Choices";
import { Mark } from "./Mark";

const RESET = "relais store reset-password";

/** The password of a sign-in that must replace it, so that nobody types it twice. */
let firstPassword = "";

/** Who are you? The page of the address stays, and is there again behind it. */
export function SignIn() {
  const words = t().frame;
  const [username, setUsername] = useState("");
  const [password, setPassword] = useState("");
  const [stays, setStays] = useState(false);
  const signIn = useAction(async () => {
    const made = await call("POST /session", { body: { username, password, ...(stays && { staySignedIn: true }) } });
    firstPassword = made.passwordChangeRequired ? password : "";
    keep({ ...made, username, persistent: stays && !made.passwordChangeRequired });
  });
  const leave = useAction(async () => {
    await leaveForProvider();
  });
  const first = useAsked((signal) => call("GET /session/first", { signal }), []);
  useEffect(() => {
    document.title = `${words.signIn} · Relais`;
  }, [words]);
  return (
    <Door>
      <form
        class="form"
        onSubmit={(event) => {
          event.preventDefault();
          // The first password may have expired while this page was open.
          void signIn.run().then((isIn) => isIn || first.refresh());
        }}
      >
        <div>
          <h1>{words.signIn}</h1>
          <p class="quiet">{words.signInAbout}</p>
        </div>
        {ended.value === "over" && !signIn.failure && <Notice tone="warn">{words.signInOver}</Notice>}
        {leave.failure && <Notice tone="bad">{leave.failure.message}</Notice>}
        {first.data?.singleSignOn && (
          <Button kind="primary" busy={leave.busy} onClick={() => void leave.run()}>
            {words.signInWith(first.data.singleSignOn)}
          </Button>
        )}
        {first.data?.singleSignOn && <p class="quiet">{words.signInOr}</p>}
        {first.data?.expired && <Notice tone="warn">{words.signInExpired}</Notice>}
        {signIn.failure &&
          (signIn.failure.status === 401 ? (
            !first.data?.expired && <Notice tone="bad">{words.signInWrong}</Notice>
          ) : (
            <Problem of={signIn.failure} />
          ))}
        <TextField
          label={t().common.username}
          value={username}
          onInput={setUsername}
          autocomplete="username"
          autofocus
          required
        />
        <TextField
          label={t().common.password}
          type="password"
          value={password}
          onInput={setPassword}
          autocomplete="current-password"
          required
        />
        {!first.data?.known && <CheckField label={words.staySignedIn} checked={stays} onChange={setStays} />}
        <Button kind={first.data?.singleSignOn ? undefined : "primary"} type="submit" busy={signIn.busy}>
          {words.signIn}
        </Button>
        {first.data && !first.data.expired && (
          <p class="small quiet">{first.data.known ? words.signInFirst : words.signInElsewhere}</p>
        )}
        {first.data && !first.data.known && (
          <p class="small quiet">
            {words.signInForgotten} <code>{`${RESET} ${words.dataDirectory}`}</code>
          </p>
        )}
      </form>
    </Door>
  );
}

/** The password of a fresh node must be replaced before anything else. */
export function NewPassword() {
  const words = t().frame;
  return (
    <Door>
      <div class="form">
        <div>
          <h1>{words.newPasswordTitle}</h1>
          <p class="quiet">{words.newPasswordAbout}</p>
        </div>
        <PasswordForm
          known={firstPassword}
          onDone={() => {
            firstPassword = "";
            keep({ ...session.value!, passwordChangeRequired: false });
            toast(words.passwordChanged);
          }}
        />
        <Button kind="plain" onClick={() => forget("left")}>
          {words.signOut}
        </Button>
      </div>
    </Door>
  );
}

/** Changes the password of who is signed in. */
export function PasswordForm({ known = "", onDone }: { known?: string; onDone(): void }) {
  const words = t().frame;
  const [current, setCurrent] = useState(known);
  const [first, setFirst] = useState("");
  const [second, setSecond] = useState("");
  const [other, setOther] = useState(false);
  const change = useAction(() => call("PUT /session/password", { body: { current, new: first } }));
  const failure = change.failure;
  const atField = failure?.at("new") ?? failure?.at("current");
  if (session.value?.singleSignOn) {
    return <p>{words.ssoPassword}</p>;
  }
  return (
    <form
      class="form"
      onSubmit={async (event) => {
        event.preventDefault();
        setOther(first !== second);
        if (first === second && (await change.run())) {
          onDone();
        }
      }}
    >
      {failure && !atField && <Problem of={failure} />}
      {(known === "" || failure?.at("current")) && (
        <TextField
          label={words.currentPassword}
          type="password"
          value={current}
          onInput={setCurrent}
          autocomplete="current-password"
          error={failure?.at("current")}
          required
          autofocus
        />
      )}
      <TextField
        label={words.newPassword}
        type="password"
        value={first}
        onInput={setFirst}
        autocomplete="new-password"
        error={failure?.at("new")}
        autofocus={known !== ""}
        required
      />
      <TextField
        label={words.newPasswordAgain}
        type="password"
        value={second}
        onInput={setSecond}
        autocomplete="new-password"
        error={other && first !== second ? words.newPasswordOther : undefined}
        required
      />
      <Button kind="primary" type="submit" busy={change.busy}>
        {words.changePassword}
      </Button>
    </form>
  );
}

export function Door({ children }: { children: preact.ComponentChildren }) {
  return (
    <div class="door">
      <header class="door-head">
        <Mark />
        <div class="row row-end">
          <LanguageMenu />
          <ThemeMenu />
        </div>
      </header>
      <main class="door-main">
        <div class="card door-card">{children}</div>
      </main>
    </div>
  );
}

/** Ends the session at the node too; one that is over already is as good. */
export async function signOut(): Promise<void> {
  try {
    await call("DELETE /session");
  } catch (error) {
    if (!(error instanceof Failure)) {
      throw error;
    }
  }
}
