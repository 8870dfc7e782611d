/**
 * Decides a history in which null is written, so that a read of null has two possible sources: that write and the
 * initial state. A level holds if it does for some choice of sources. It is violated if the history has an anomaly
 * even without those reads, or has one for every choice.
 */
import type { Status } from '../core/verdict.ts';
import { refutedBy, weakestOf, type Level } from './levels.ts';
import type { NullRead, NullSource } from './observations.ts';

type Choice = (read: NullRead) => NullSource;

interface Result {
  readonly status: Status;
  readonly message: string;
  readonly weakest: readonly Level[];
  readonly refuted: readonly Level[];
}

/** The most ambiguous reads for which every choice is tried. */
const MAX_READS = 4;

const LIKELY_CHOICES: readonly Choice[] = [
  ({ completesBeforeWrite }) => (completesBeforeWrite ? 'initial' : 'write'),
  () => 'initial',
];

/** Yields every choice in which at least one read saw the initial state. */
function* otherChoices(ids: readonly string[]): Generator<Choice> {
  for (let bits = 1; bits < 1 << ids.length; bits++)
    yield ({ id }) => (((bits >> ids.indexOf(id)) & 1) === 1 ? 'initial' : 'write');
}

export function resolveNullReads<R extends Result>(level: Level, decide: (choice: Choice) => R): R {
  const ids = new Set<string>();
  const fromWrites = decide(({ id }) => {
    ids.add(id);
    return 'write';
  });
  if (ids.size === 0) return fromWrites;
  // The anomalies of this result do not depend on a choice.
  const certain = decide(() => 'ignored');
  if (fromWrites.status === 'held') return certain.status === 'held' ? certain : fromWrites;
  if (certain.status === 'violated') return certain;
  const isExhaustive = ids.size <= MAX_READS;
  let isRefuted = isExhaustive && fromWrites.status === 'violated';
  for (const choice of isExhaustive ? otherChoices([...ids]) : LIKELY_CHOICES) {
    const result = decide(choice);
    if (result.status === 'held') return certain.status === 'held' ? certain : result;
    isRefuted &&= result.status === 'violated';
  }
  if (isRefuted) {
    const refuted = refutedBy([...certain.refuted, level]);
    const message = `${fromWrites.message}. This assumes that reads of null saw the write of null, and the initial state does not explain them either`;
    return { ...fromWrites, message, refuted, weakest: weakestOf(refuted) };
  }
  if (certain.status === 'undecided') return certain;
  const message =
    'null stands for the initial state and was also written: the write that a read observed is ambiguous; write unique values other than null';
  return { ...certain, status: 'undecided', message };
}
