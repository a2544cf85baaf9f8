/** Words that do not help to find anything. "Will" is not among them, because it is a term of MQTT. */
const FILLER_WORDS = new Set(
  `a an and are at be can do does for how i in is it many me much my of on or the to versus vs
  what when where which why with`.split(/\s+/),
);

/** Lower-case words without accents and without a plural "s". Filler words are dropped, unless no other word is left. */
export function splitWords(text: string): string[] {
  const plain = text
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .replace(/(\d)([kmg]i?b)\b/g, "$1 $2");
  const words: string[] = plain.match(/[\p{L}\p{N}]+/gu) ?? [];
  const meaningful = words.filter((word) => !FILLER_WORDS.has(word));
  return (meaningful.length > 0 ? meaningful : words).map((word) =>
    word.length > 3 ? word.replace(/(?<!s)s$/, "") : word,
  );
}

/** Whether a query is a question like "what is QoS". */
export function asksForDefinition(query: string): boolean {
  return /^\s*(what(['’]?s| is| are| does)|define|meaning of)\b/i.test(query);
}
