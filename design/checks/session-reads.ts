/**
 * Checks the session guarantees on reads (Terry et al., PDIS 1994) for sessions whose requests overlap. A value is older than
 * another if its write was acknowledged before the other was sent.
 */
import { held, violated } from '../../models/base/end-check.ts';
import { groupBy } from '../../sim/base/collections.ts';
import { clientNodeOf, instantText, type Micros, type NodeRef, type Verdict } from '../../sim/index.ts';
import { notEvaluated } from './component-verdicts.ts';
import type { Access } from './read-histories.ts';

export interface SessionRule {
  readonly guarantee: 'read your writes' | 'monotonic reads';
  /** The client groups in which each user is a session. Any other group is one session. */
  readonly closedLoops: readonly NodeRef[];
}

export function sessionVerdict(
  name: string,
  { guarantee, closedLoops }: SessionRule,
  reads: readonly Access[],
  writes: readonly Access[],
): Verdict {
  const byValue = groupBy(writes, ({ key, value }) => `${key}\n${String(value)}`);
  const writesOf = ({ key, value }: Access): readonly Access[] => byValue.get(`${key}\n${String(value)}`) ?? [];
  const sentAt = (access: Access): Micros => writesOf(access)[0]?.from ?? -Infinity;
  const sessionOf = ({ op, key }: Access): string =>
    op === undefined
      ? ''
      : `${closedLoops.some(({ id }) => id === clientNodeOf(op)) ? op.client : clientNodeOf(op)}\n${key}`;
  const ended = (guarantee === 'monotonic reads' ? reads : writes)
    .filter(({ to }) => to < Infinity)
    .sort((a, b) => b.to - a.to);
  /** The newest value that each session has written or read, for each key. */
  const newest = new Map<string, Access>();
  let checked = 0;
  for (const read of reads.toSorted((a, b) => a.from - b.from)) {
    while ((ended.at(-1)?.to ?? Infinity) < read.from) {
      const access = ended.pop() as Access;
      const known = newest.get(sessionOf(access));
      if (sentAt(access) > (known === undefined ? -Infinity : sentAt(known))) newest.set(sessionOf(access), access);
    }
    const earlier = newest.get(sessionOf(read));
    if (earlier === undefined) continue;
    checked++;
    if (writesOf(read).some(({ to }) => to >= sentAt(earlier))) continue;
    const sentence = `${read.caller} read ${read.key}=${String(read.value)} at ${instantText(read.from)}, although its session had ${earlier.f === 'read' ? 'read' : 'written'} the newer value ${String(earlier.value)} by ${instantText(earlier.to)}`;
    const operations = [earlier, read].flatMap(({ op }) => op?.id ?? []);
    return {
      check: name,
      kind: 'history',
      ...violated(sentence, { at: read.to, operations, facts: { kind: 'older value' } }),
    };
  }
  const event = guarantee === 'monotonic reads' ? 'read' : 'written';
  return checked === 0
    ? notEvaluated(
        name,
        `no session read a key of which it had ${event} a value; lower \`keys\`, and send both reads and writes`,
      )
    : { check: name, kind: 'history', ...held(`in ${checked} reads of a key that their session had ${event}`) };
}
