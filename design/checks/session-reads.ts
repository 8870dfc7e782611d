/** Checks a session guarantee for the clients of a YAML design, whose stores order writes in real time. */
import { eventPlot, withPlot, type Plot } from '../../sim/check/core/plot.ts';
import { held, violated } from '../../models/base/end-check.ts';
import { checkSessionReads } from '../../sim/check/consistency/older-reads.ts';
import { clientNodeOf, instantText, type Micros, type NodeRef, type RunView, type Verdict } from '../../sim/index.ts';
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
  view: RunView,
): Verdict {
  const sessionOf = ({ op }: Access): string => {
    if (op === undefined) return '';
    return closedLoops.some(({ id }) => id === clientNodeOf(op)) ? op.client : clientNodeOf(op);
  };
  const accesses = [...reads, ...writes].map((access) => ({
    access,
    session: sessionOf(access),
    key: access.key,
    invoked: access.from,
    completed: access.to,
    read: access.f === 'read' ? String(access.value) : undefined,
    written: access.f === 'write' ? String(access.value) : undefined,
  }));
  const { checked, older } = checkSessionReads(accesses, guarantee, 'real time');
  if (older !== undefined) {
    const read = older.read.access;
    const earlier = older.newer.access;
    const sentence = `${read.caller} read ${read.key}=${String(read.value)} at ${instantText(read.from)}, although its session had ${earlier.f === 'read' ? 'read' : 'written'} the newer value ${String(earlier.value)} by ${instantText(earlier.to)}`;
    const operations = [earlier, read].flatMap(({ op }) => op?.id ?? []);
    const plot = (): Plot => {
      const times: Micros[] = [];
      checkSessionReads(accesses, guarantee, 'real time', ({ completed }) => times.push(completed));
      return eventPlot(guarantee === 'monotonic reads' ? 'Non-monotonic reads' : 'Stale reads in a session', times);
    };
    return {
      check: name,
      kind: 'history',
      ...withPlot(violated(sentence, { at: read.to, operations, facts: { kind: 'older value' } }), view, plot),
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
