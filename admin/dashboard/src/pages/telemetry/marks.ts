import { allRules } from "./shared";
import { type Marks, marksIn } from "./subjects";
import type { Choice } from "./view";

export async function marksOf(choice: Choice, signal: AbortSignal): Promise<Marks> {
  const name = choice.measurement;
  return marksIn((await allRules(signal, { name })).find((one) => one.name === name)?.definition, choice);
}
