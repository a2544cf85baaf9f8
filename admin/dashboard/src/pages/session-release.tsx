import { call } from "../api/call";
import { t } from "../text";
import { Button, confirm, cut } from "../ui";

/** Releases one session from its owner, or all sessions of that owner. */
export function ReleaseButtons({ clientId, owner, onChange }: { clientId: string; owner: string; onChange(): void }) {
  const words = t().clients;
  const release = async (verb: string, text: string, act: () => Promise<unknown>) => {
    const body = (
      <div class="stack-s">
        <p>{text}</p>
        <p class="quiet">{words.releaseKeeps}</p>
      </div>
    );
    if (await confirm({ title: verb, text: body, verb, done: words.released, act })) {
      onChange();
    }
  };
  const releaseOne = () =>
    release(words.release, words.releaseText(cut(clientId), cut(owner)), () =>
      call("DELETE /sessions/{clientId}/owner", { path: { clientId } }),
    );
  const releaseAll = () =>
    release(words.releaseAll, words.releaseAllText(cut(owner)), () =>
      call("POST /sessions/release", { body: { owner } }),
    );
  return (
    <>
      <Button onClick={releaseOne}>{words.release}</Button>
      <Button onClick={releaseAll}>{words.releaseAll}</Button>
    </>
  );
}
