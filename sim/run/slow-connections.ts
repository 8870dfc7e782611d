/**
 * Decides about a final state that is wrong after faults, in a run whose nodes use `fetch` or WebSockets. A node can take a minute
 * to notice a dead connection, and the scenario has set no deadline, so the run is repeated for longer, without further load.
 * The same applies after a tab was hidden.
 */
import { instantText, s, type Micros } from '../base/time.ts';
import { undecided } from '../base/diagnostics/undecided.ts';
import { warning, type Warning } from '../base/diagnostics/warning.ts';
import type { Check, RunView } from '../check/core/check.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { World } from '../world/world.ts';
import type { ChangedRun } from './rerun.ts';
import type { RunResult } from './result.ts';

/** It is enough for two heartbeats of 30 s and a reconnect. */
const SETTLING = s(70);
/** A probe that gets no answer is followed by a time-out. */
const MAX_RUNS = 2;

const AS_CHECK = 'To make this a failure, state a deadline, with eventually or with `within` of converges';

/** Returns the length of a run that shows what the nodes do after `time`. */
export const settledAfter = (time: Micros): Micros => Math.ceil(time / s(1)) * s(1) + SETTLING;

export const connectionsDueAt = ({ network, now }: World): Micros => network.dead.dueAt(network.links, now);

function readsFinalState({ witness }: Verdict, check: Check | undefined): boolean {
  return witness?.isFinalState === true || check?.hasDefaultDeadline === true || check?.findsLosses === true;
}

/** Returns the time of the last event after which the nodes may have to reconnect. */
function lastDisturbance(world: World, { recoveryFrom, end }: RunView): Micros {
  const noticed = world.network.dead.afterCrashes.reduce((last, { until = 0 }) => Math.max(last, until), 0);
  return Math.max(recoveryFrom ?? end, noticed, connectionsDueAt(world));
}

interface Ended {
  readonly world: World;
  readonly view: RunView;
  readonly checks: readonly Check[];
  readonly rerun: ChangedRun;
  readonly warnings: Warning[];
}

export function afterSlowConnections(verdicts: readonly Verdict[], run: Ended): readonly Verdict[] {
  const { world, view, checks, rerun } = run;
  const hasWebFault = world.network.dead.usesWeb && (view.firstFaultAt ?? Infinity) < view.end;
  if (!hasWebFault && world.freedoms.hiddenUntil === 0) return verdicts;
  const suspects = verdicts.filter((one) => {
    const check = checks.find(({ name }) => name === one.check);
    return one.status === 'violated' && readsFinalState(one, check);
  });
  const from = suspects.length === 0 ? undefined : lastDisturbance(world, view);
  if (from === undefined || view.end >= from + SETTLING) return verdicts;
  const longer = longerRun(rerun, settledAfter(from), suspects);
  return verdicts.map((verdict) => (suspects.includes(verdict) ? decided(verdict, longer, run) : verdict));
}

function longerRun(rerun: ChangedRun, first: Micros, suspects: readonly Verdict[]): RunResult | undefined {
  let result = rerun({ until: first });
  for (let runs = 1; runs < MAX_RUNS && result?.connectionsDueAt !== undefined; runs++) {
    const { verdicts, connectionsDueAt: dueAt } = result;
    if (suspects.every(({ check }) => verdicts.some((one) => one.check === check && one.status === 'held'))) break;
    result = rerun({ until: settledAfter(dueAt) }) ?? result;
  }
  return result;
}

function decided(verdict: Verdict, longer: RunResult | undefined, { world, warnings }: Ended): Verdict {
  const { check, message } = verdict;
  const { witness, measured: _, ...rest } = verdict;
  const later = longer?.verdicts.find((one) => one.check === check);
  if (longer === undefined || later === undefined || later.status === 'undecided') {
    const dueAt = connectionsDueAt(world);
    const why = `a node may notice a dead connection only at ${instantText(dueAt)}, after the end of the run`;
    return dueAt === 0 ? verdict : { ...rest, ...undecided('work-pending', `${message}, but ${why}`) };
  }
  const extended = `when the run is extended to ${instantText(longer.engine.reached)}`;
  if (later.status === 'violated') {
    const also = `. It also fails ${extended}`;
    const confirmed = witness && { ...witness, sentence: witness.sentence + also, isConfirmedLater: true as const };
    return { ...verdict, ...(confirmed && { witness: confirmed }), message: message + also };
  }
  const text = `“${check}” is violated at the end of the run, and holds ${extended}${noticeText(longer)}. ${AS_CHECK}`;
  warnings.push(warning('late-recovery', check, text));
  return { ...rest, status: 'held', message: `holds ${extended}` };
}

/** Names the dead connection that a node has held for the longest time before it noticed. */
function noticeText({ deadConnections = [] }: RunResult): string {
  const lengthOf = ({ since, until = since }: (typeof deadConnections)[number]): Micros => until - since;
  const [longest] = deadConnections.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  if (longest?.until === undefined) return '';
  const { holder, peer, since, until } = longest;
  return `. ${peer} crashed at ${instantText(since)}, and ${holder} held a connection to it until ${instantText(until)}`;
}
