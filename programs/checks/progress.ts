/** Finds programs and clients that worked before the faults, and no longer do. */
import { clientNodeOf, type Micros, type Operation } from '../../sim/index.ts';
import type { Client } from './clients.ts';
import { hasSettled, isRunning, programsOf, type EndedRun, type Finding, type Problem } from './ended-run.ts';
import { awaitsTimeout } from './hangs.ts';
import { ignoresWork } from './silence.ts';
import { sessionLogsOf } from '../clients/sessions/exchange.ts';

/** TCP's longest retransmission timeout. */
const MAX_BACKOFF: Micros = 120_000_000;
/** These operations fail or wait for as long as another client wins. */
const CONTENDED: ReadonlySet<string> = new Set(['acquire', 'lock', 'cas']);

function stoppedProgram(run: EndedRun, firstFaultAt: Micros): Problem | undefined {
  for (const { name, gap, exits, machine } of programsOf(run)) {
    const code = machine.process?.exitCode;
    const isStopped = Boolean(code) && machine.process?.hasCrashed !== true && !run.world.named(name).awaitsRestart;
    if (!isStopped || gap !== undefined || exits.lastAt < firstFaultAt) continue;
    const reason =
      run.world.named(name).supervisor === undefined
        ? 'has no supervisor to restart it'
        : 'its restart policy allows no further restart';
    const sentence = `the program on ${name} exited with code ${code}, and ${reason}`;
    return { sentence, kind: 'not restarted', at: exits.lastAt, nodes: [name] };
  }
  return undefined;
}

/** Returns the time from which progress is required. Exponential backoff can outlast an outage by the outage's length. */
export function requiredFrom(run: EndedRun, healedAt: Micros): Micros {
  const lives = [...run.cluster.running.values()];
  if (lives.some(({ name }) => run.world.named(name).awaitsRestart) || awaitsTimeout(run)) return Infinity;
  let start = 0;
  let end = -1;
  let longest = 0;
  for (const { at, until } of run.view.faults) {
    if (at > end) start = at;
    // An instantaneous fault has no end of its own.
    end = Math.max(end, until > healedAt ? at : until);
    longest = Math.max(longest, end - start);
  }
  return Math.max(healedAt + Math.min(longest, MAX_BACKOFF), ...lives.map(({ startedAt }) => startedAt));
}

/** Whether a running program has stopped its operations, nothing may resume them, and no other client has taken over. */
function hasGivenUp(run: EndedRun, name: string, { last }: Client, from: Micros): boolean {
  const life = programsOf(run).find((one) => one.name === name);
  if (life === undefined || !isRunning(run, name) || life.startedAt > last.invokedAt) return false;
  if (last.outcome === 'pending') return false;
  if ([...run.clients().values()].some((other) => other.last.f === last.f && other.lastOk >= from)) return false;
  if (last.outcome === 'ok') return ignoresWork(run, life, from);
  return [last.invokedAt, last.completedAt]
    .map((at) => life.machine.process?.timeoutOf?.({ age: run.view.now - at }))
    .every((timer) => timer === 'none' || timer === 'expired');
}

export function findStall(run: EndedRun): Finding {
  const { firstFaultAt, healedAt, now } = run.view;
  if (firstFaultAt === undefined || healedAt === undefined || !hasSettled(run)) return undefined;
  const stopped = stoppedProgram(run, firstFaultAt);
  if (stopped !== undefined) return stopped;
  // The check of routes covers sessions.
  const loads = new Set(sessionLogsOf(run.world).map(({ machine }) => machine));
  const active = [...run.clients()].filter(([name, { firstOk }]) => firstOk < firstFaultAt && !loads.has(name));
  const from = requiredFrom(run, healedAt);
  let baseline: readonly Operation[] | undefined;
  for (const [name, client] of active) {
    const { lastOk, last, count } = client;
    const due = from + run.within;
    const triedUntil = last.outcome === 'pending' ? now : last.invokedAt;
    if (lastOk >= from || now < due || CONTENDED.has(last.f)) continue;
    const isIdle = triedUntil < due;
    if (isIdle && !hasGivenUp(run, name, client, from)) continue;
    // The work may have run out, as when a product is sold out or a queue is empty.
    baseline ??= run.faultless()?.operations ?? [];
    const isLateSuccess = (one: Operation): boolean => one.outcome === 'ok' && one.completedAt >= due;
    const own = baseline.filter((one) => clientNodeOf(one) === name);
    // A fixed number of operations can end early if they fail quickly.
    if (!own.slice(isIdle ? count : 0).some(isLateSuccess)) continue;
    const sentence = isIdle
      ? `${name} began no more operations ${last.outcome === 'ok' ? 'while work kept arriving' : 'after one had failed'}, although it continues without the faults`
      : `the operations of ${name} succeeded before the faults, but no longer do after they have healed`;
    run.view.cite?.([last]);
    return { sentence, kind: 'no progress', at: isIdle ? now : triedUntil, nodes: [name], operations: [last.id] };
  }
  const hasResumed = active.length > 0 && active.every(([, { lastOk }]) => lastOk > healedAt);
  return hasResumed ? `operations of ${active.map(([name]) => name).join(', ')} succeeded after the faults` : undefined;
}
