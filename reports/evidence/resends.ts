/** Finds the resend of a write whose response was lost. A library can add to it, such as an id or later edits. */
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import { instant } from '../base/quantity.ts';
import { shorten } from '../base/shorten.ts';
import { endOf, isWrite, textOf } from './call-graph.ts';
import type { Scope } from './suspects.ts';
import type { Suspect } from './tiers.ts';

/** The number of lost responses that are examined for each fault. */
const MAX_LOST = 20;
const MAX_ADDITIONS = 6;
const MAX_WORD = 16;

const wordsOf = (call: ProgramCall): readonly string[] => textOf(call).match(/\$?\w+/g) ?? [];

/** Whether `later` has all words of `earlier`, in the same order. */
function contains(later: ProgramCall, earlier: ProgramCall): boolean {
  const wanted = wordsOf(earlier);
  let found = 0;
  for (const word of wordsOf(later)) if (word === wanted[found]) found++;
  return found === wanted.length;
}

/** Reports cut long texts, so the note quotes the new values. */
function additionsTo(first: ProgramCall, second: ProgramCall): string {
  const known = new Set(wordsOf(first));
  const added = [...new Set(wordsOf(second))].filter((word) => !known.has(word));
  const quoted = added.slice(-MAX_ADDITIONS).map((word) => shorten(word, MAX_WORD));
  return added.length === 0 ? '' : `, and adds ${added.length > quoted.length ? '…, ' : ''}${quoted.join(', ')}`;
}

/** `inDoubt` has calls that reached their server, but got no response. Returns at most one of them with its resend. */
export function resendOf(inDoubt: readonly ProgramCall[], { calls, operations }: Scope): readonly Suspect[] {
  const pairs = inDoubt
    .filter((call) => isWrite(call) && call.text !== undefined)
    .slice(0, MAX_LOST)
    .flatMap((first) => {
      const alike = calls.filter(
        (call) => call.from === first.from && call.to === first.to && call.name === first.name,
      );
      // A poll or a heartbeat is sent again in any case.
      if (alike.some((call) => call.id < first.id && call.text === first.text)) return [];
      const second = alike.find((call) => call.id > first.id && call.at >= endOf(first) && contains(call, first));
      return second === undefined ? [] : { first, second, isChanged: second.text !== first.text };
    });
  const pair = pairs.find(({ isChanged }) => isChanged) ?? pairs[0];
  if (pair === undefined) return [];
  const { first, second, isChanged } = pair;
  // An exact retry is routine, unless it concerns an operation that the check names.
  const isNamed = operations.some(({ id }) => id === first.operation);
  const tier = isChanged || isNamed ? 'anomaly' : 'suspicious';
  const note = `resends the write of ${instant(first.at)}${additionsTo(first, second)}`;
  return [
    { call: first, tier, isComplete: true },
    { call: second, tier, note, isComplete: true },
  ];
}
