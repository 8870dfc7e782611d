/** Rewrites the messages of verdicts with what only the run knows: the names of addresses, and the values of operations. */
import { NAMES_PEER } from '../base/connection-errors.ts';
import { canonicalJson } from '../base/values/json.ts';
import { firstValueDifference } from '../check/core/value-difference.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { World } from '../world/world.ts';

const ADDRESS = /(?<![\w.])(?:\[::ffff:([\d.]+)\]|(?:::ffff:)?(\d+\.\d+\.\d+\.\d+))(?!\.?\w)/g;
/** A truncated value shows at least this many characters. */
const MIN_SHOWN = 16;

/** An address without a port can be the program's data, so it is replaced only in a network error. */
function withHostNames(text: string, { nodes }: World): string {
  const isNetworkError = NAMES_PEER.test(text);
  return text.replace(ADDRESS, (whole, mapped: string | undefined, plain: string | undefined, at: number) => {
    if (!isNetworkError && !/^:\d/.test(text.slice(at + whole.length, at + whole.length + 2))) return whole;
    return nodes.find(({ address }) => address === (mapped ?? plain))?.id ?? whole;
  });
}

/** Returns the start of `json` that the sentence shows before an ellipsis. */
function shownPart(json: string, sentence: string): string | undefined {
  const start = json.length > MIN_SHOWN ? sentence.indexOf(json.slice(0, MIN_SHOWN)) : -1;
  const end = sentence.indexOf('…', start);
  return start >= 0 && end > start && json.startsWith(sentence.slice(start, end))
    ? sentence.slice(start, end)
    : undefined;
}

/** Says where values differ that look the same in the sentence of a history check, because it has truncated them. */
function lookAlikeNote({ witness }: Verdict, { history }: World): string {
  if (witness === undefined || !witness.sentence.includes('…')) return '';
  const { sentence, operations } = witness;
  // The values of a compare-and-set and of a transaction are in lists.
  const partsOf = (value: unknown): unknown[] => [value, ...(Array.isArray(value) ? [...value, ...value.flat()] : [])];
  const values = operations.flatMap((id) => {
    const { input, output, client = '' } = history.operations[id] ?? {};
    return [...partsOf(output), ...partsOf(input)].map((value) => ({ json: canonicalJson(value), client, id }));
  });
  for (const [shown, alike] of Map.groupBy(values, ({ json }) => shownPart(json, sentence) ?? '')) {
    const distinct = [...Map.groupBy(alike, ({ json }) => json)];
    if (shown === '' || distinct.length < 2 || sentence.split(`${shown}…`).length < 3) continue;
    const { path, texts } = firstValueDifference(distinct.map(([json]) => json));
    const parts = distinct.map(([, users], i) => {
      const names = new Set(users.map(({ client, id }) => `${client}'s ${history.operations[id]?.f}`));
      return `${texts[i]} in ${[...names].join(' and ')}`;
    });
    return `; the truncated values differ${path && ` at \`${path}\``}: ${parts.join(', ')}`;
  }
  return '';
}

export function withClearMessage(verdict: Verdict, world: World): Verdict {
  if (verdict.status === 'held') return verdict;
  const { kind, message, witness } = verdict;
  const note = kind === 'history' ? lookAlikeNote(verdict, world) : '';
  // These checks quote data, in which an address must stay as it is.
  const isAboutData = kind === 'history' || witness?.facts?.['kind'] === 'diverged';
  const rewrite = (text: string): string => (isAboutData ? text + note : withHostNames(text, world));
  return {
    ...verdict,
    message: rewrite(message),
    ...(witness && { witness: { ...witness, sentence: rewrite(witness.sentence) } }),
  };
}
