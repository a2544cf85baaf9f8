import type { JSX } from "preact";
import { House } from "lucide";
import { call } from "../../api/call";
import { may } from "../../api/session";
import { usePaged } from "../../api/use";
import { query, setQuery } from "../../route";
import { t } from "../../text";
import { Button, Empty, Notice, SearchField, Unanswered } from "../../ui";
import { SampleHomeButton } from "../start/sample-button";
import { AddDeviceButton } from "./add-device";
import { cardsOf, conditionOf } from "./device-cards";
import { HomeActions } from "./home-actions";
import { byRoom, grouped } from "./layout";
import { PackedRooms } from "./rooms";
import { urgency } from "./status";

/** Trouble, then room by room. A search also finds hidden devices. */
export function NamedDevices(): JSX.Element {
  const words = t().home;
  const filter = query("name");
  const wanted = { filter, order: "trouble", visible: !filter };
  const devices = usePaged(
    (page, signal) => call("GET /discovery/devices", { query: { ...page, ...wanted }, signal }),
    [filter],
    2_000,
  );
  // The node has put silent strangers last, so only the first ones need attention.
  const calm = devices.items.findIndex((one) => urgency(conditionOf(one)) === 0 && !one.detached);
  const troubled = new Set(calm < 0 ? devices.items : devices.items.slice(0, calm));
  const groups = grouped([...troubled, ...byRoom(devices.items).filter((device) => !troubled.has(device))], (device) =>
    troubled.has(device) ? t().values.attention : (device.room ?? words.noRoom),
  );
  return (
    <>
      <div class="row">
        <SearchField label={words.searchDevices} value={filter} onSearch={(name) => setQuery({ name })} />
        {may("operator") && <AddDeviceButton />}
        {may("operator") && <HomeActions filter={filter} onChange={() => devices.refresh()} />}
      </div>
      <Unanswered of={devices} known={devices.known} />
      {devices.items.length > 0 && !may("operator") && <Notice>{words.valuesHidden}</Notice>}
      {devices.known && devices.items.length === 0 && (
        <Empty icon={House} title={filter ? t().devices.noneLike : words.noDevices}>
          {!filter && <p>{words.noDevicesText}</p>}
          {!filter && <SampleHomeButton />}
        </Empty>
      )}
      <PackedRooms
        rooms={[...groups].map(([title, members]) => ({
          key: title,
          title,
          isTitleHidden: groups.size === 1 && title === words.noRoom,
          cells: members.length,
          hasWideCard: false,
          cards: cardsOf(members, !devices.stale),
        }))}
      />
      {devices.hasMore && <Button onClick={() => devices.more()}>{t().common.more}</Button>}
    </>
  );
}
