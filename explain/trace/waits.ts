/** Explains a missed SLO by what its requests wait for. */
import { appendTo } from '../../sim/base/collections.ts';
import type { Micros } from '../../sim/base/time.ts';
import { formOf } from './events.ts';
import type { Analysis } from './interest.ts';
import { alone, type Choice } from './selection.ts';

/** A sentence is a symptom if its rate rises by this factor, and it occurs at least this often. */
const SURGE = 10;

/** Returns the message that delayed the violating request most, if any was late. */
export function longestDelay({ events, frequencies, relevance }: Analysis): Choice[] {
  const origins = relevance.focus.cited.map(({ id }) => events.reader.operation(id, 'invoke'));
  const delayOf = (event: number): Micros => events.at(event) - events.at(events.sending(event));
  return events.all
    .filter((event) => events.kind(event) === 'deliver' && frequencies.isLate(event))
    .filter((event) => origins.includes(events.origin[event] as number))
    .toSorted((a, b) => delayOf(b) - delayOf(a))
    .slice(0, 1)
    .map(alone);
}

/** Returns the most frequent of the sentences that models seldom said before the fault, such as a wait for a lock. */
export function surgingSentence({ events }: Analysis, faultAt: Micros): Choice[] {
  const before = new Map<string, number[]>();
  const after = new Map<string, number[]>();
  for (const event of events.all) {
    const sentence = events.sentencesOf(event).at(-1);
    if (sentence !== undefined) appendTo(events.at(event) < faultAt ? before : after, formOf(sentence), event);
  }
  const { from, to } = events.trace;
  const expected = (form: string): number => ((before.get(form)?.length ?? 0) * (to - faultAt)) / (faultAt - from);
  return [...after]
    .filter(([form, { length }]) => before.size > 0 && length >= SURGE * Math.max(1, expected(form)))
    .map(([, [event = 0, ...repeats]]) => ({ event, repeats }))
    .toSorted((a, b) => b.repeats.length - a.repeats.length)
    .slice(0, 1);
}
