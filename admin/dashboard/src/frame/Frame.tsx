import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { Bell, CircleUserRound, KeyRound, LogOut, Menu as MenuIcon, MonitorOff, Search, X } from "lucide";
import { call } from "../api/call";
import { ownNode } from "../api/cluster";
import { awaySince, liveState, now } from "../api/live";
import { forget, session, tellTabsThatWeLeft } from "../api/session";
import { useAsked } from "../api/use";
import { ManualNavLink } from "../manual/ManualLinks";
import { GROUPS } from "../pages";
import { match, route } from "../route";
import { t } from "../text";
import { A, Button, confirm, Dialog, Icon, Menu, MenuItem, Name, toast } from "../ui";
import { LanguageMenu, ThemeMenu } from "./Choices";
import { ClusterNotice } from "./ClusterNotice";
import { Mark } from "./Mark";
import { NavGroup } from "./NavGroup";
import { Palette } from "./Palette";
import { SampleNotice } from "./SampleNotice";
import { PasswordForm, signOut } from "./SignIn";
import { entriesOf, entryOf, Siblings } from "./Siblings";
import { isStale, StaleNotice } from "./StaleNotice";
import { WarningNotice } from "./WarningNotice";
import { useStartBoard } from "./start-board";

/** Navigation and top bar around a page. */
export function Frame({ children }: { children: ComponentChildren }) {
  const words = t().frame;
  const [open, setOpen] = useState(false);
  const [finding, setFinding] = useState(false);
  const path = route.value.path;
  const entry = entryOf(path);
  useStartBoard();
  useEffect(() => setOpen(false), [path]);
  // Before the first paint, so that no key press is lost.
  useLayoutEffect(() => {
    const key = (event: KeyboardEvent) => {
      const writing = (event.target as Element | null)?.closest?.("input, textarea, select, [contenteditable]");
      if ((event.key === "k" && (event.ctrlKey || event.metaKey)) || (event.key === "/" && !writing)) {
        event.preventDefault();
        setFinding(true);
      } else if (event.key === "Escape") {
        setOpen(false);
      }
    };
    document.addEventListener("keydown", key);
    return () => document.removeEventListener("keydown", key);
  }, []);
  return (
    <div class="frame">
      <a class="skip" href="#content" onClick={(event) => { event.preventDefault(); document.getElementById("content")?.focus(); }}>
        {words.skip}
      </a>
      <nav class={open ? "nav is-open" : "nav"} id="nav" aria-label={words.navigation}>
        <div class="nav-head">
          <A href="/" class="nav-home">
            <Mark />
          </A>
          <span class="nav-close">
            <Button kind="plain" icon={X} label={words.closeNavigation} onClick={() => setOpen(false)} />
          </span>
        </div>
        <div class="nav-list">
          {GROUPS.map((group) => {
            const pages = entriesOf(group.pages);
            return (
              pages.length > 0 && (
                <NavGroup key={group.name} name={group.name} current={pages.some((page) => isAt(page.path, entry))}>
                  {pages.map((page) => (
                    <li>
                      <A href={page.href} class="nav-item" current={isAt(page.path, entry)}>
                        <Icon of={page.icon!} />
                        {page.entry ? t().home.entries[page.entry] : words.pages[page.name!]}
                      </A>
                    </li>
                  ))}
                </NavGroup>
              )
            );
          })}
        </div>
        <ManualNavLink />
      </nav>
      {open && <div class="nav-shade" onClick={() => setOpen(false)} />}
      <div class="body">
        <header class="bar">
          <span class="bar-menu">
            <Button kind="plain" icon={MenuIcon} label={words.openNavigation} pressed={open} onClick={() => setOpen(true)} />
          </span>
          <button type="button" class="find" aria-label={words.find} onClick={() => setFinding(true)}>
            <Icon of={Search} />
            <span class="find-text">{words.find}</span>
            <kbd>/</kbd>
          </button>
          <div class="row row-end bar-end">
            <LiveState />
            <AlarmBell />
            <LanguageMenu />
            <ThemeMenu />
            <Account />
          </div>
        </header>
        <main id="content" class={isStale() ? "main is-stale" : "main"} tabIndex={-1}>
          <StaleNotice />
          {ownNode.value !== null && awaySince.value === undefined && <ClusterNotice />}
          <WarningNotice />
          <SampleNotice />
          <Siblings />
          {children}
        </main>
      </div>
      {finding && <Palette onClose={() => setFinding(false)} />}
    </div>
  );
}

/** A page of details belongs to its list. */
function isAt(page: string, path: string): boolean {
  return match(page, path) !== null || (page !== "/" && path.startsWith(`${page}/`));
}

function LiveState() {
  const words = t().frame;
  const state = isStale() ? "stale" : liveState.value;
  const tone = state === "live" ? "good" : state === "connecting" ? "warn" : "bad";
  return (
    <span class="live" title={words.liveAbout[state]} role="status">
      <span class={`dot dot-${tone}`} aria-hidden="true" />
      <span class="live-text">{words.live[state]}</span>
      {now.value && (
        <span class="live-node quiet">
          <Name of={now.value.node} />
        </span>
      )}
    </span>
  );
}

function AlarmBell() {
  const words = t().frame;
  const alarms = useAsked((signal) => call("GET /alarms", { query: { limit: 100 }, signal }), [], 10_000);
  const count = alarms.data?.items.filter((one) => !one.acknowledgedBy && !one.mutedUntil).length ?? 0;
  const withoutAlarms = alarms.data && !alarms.stale ? words.noAlarms : words.pages.alarms;
  return (
    <span class="bell">
      <Button kind="plain" icon={Bell} href="/alarms" label={count === 0 ? withoutAlarms : words.alarms(count)} />
      {count > 0 && (
        <span class="bell-count num" aria-hidden="true">
          {count}
        </span>
      )}
    </span>
  );
}

function Account() {
  const words = t().frame;
  const [changing, setChanging] = useState(false);
  const who = session.value;
  return (
    <>
      <Menu icon={CircleUserRound} label={words.account}>
        {(close) => (
          <>
            <div class="menu-note">
              {words.signedInAs} <Name of={who?.username} />
              <br />
              {who && t().common.roles[who.role]}
            </div>
            <MenuItem
              icon={KeyRound}
              onClick={() => {
                close();
                setChanging(true);
              }}
            >
              {words.changePassword}
            </MenuItem>
            {!who?.singleSignOn && (
              <MenuItem
                icon={MonitorOff}
                onClick={() => {
                  close();
                  void confirm({
                    title: words.signOutOthers,
                    text: words.signOutOthersText,
                    verb: words.signOutOthers,
                    done: words.signedOutOthers,
                    act: () => call("DELETE /session/others"),
                  });
                }}
              >
                {words.signOutOthers}
              </MenuItem>
            )}
            <MenuItem
              icon={LogOut}
              onClick={async () => {
                const token = who?.token;
                await signOut();
                if (token) {
                  tellTabsThatWeLeft(token);
                }
                forget("left");
              }}
            >
              {words.signOut}
            </MenuItem>
          </>
        )}
      </Menu>
      {changing && (
        <Dialog title={words.changePassword} onClose={() => setChanging(false)}>
          <PasswordForm
            onDone={() => {
              setChanging(false);
              toast(words.passwordChanged);
            }}
          />
        </Dialog>
      )}
    </>
  );
}
