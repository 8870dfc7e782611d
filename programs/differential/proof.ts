/**
 * A proof makes its one execution in a fresh run, and restores nothing. A second run with the same seed makes the
 * executions with which it is compared, so a program's memory of one cannot affect the other.
 */
import type { Suspect } from '../../sim/world/clients/experiment.ts';
import { SECOND } from '../clients/sessions/session.ts';
import type { Task } from '../clients/sessions/task.ts';
import type { Batch } from './batch.ts';
import { searchCacheScript } from './cache-search.ts';
import { checkCache } from './caches.ts';
import { intersects, traceOf } from './calls.ts';
import { learnRoles } from './data-roles.ts';
import { searchFaults } from './fault-search.ts';
import { FaultReferences, withFault } from './faults.ts';
import type { Finding } from './findings.ts';
import { alone } from './interleave.ts';
import { isOk, type Execution } from './lab.ts';
import { NoVerdict, type Baseline, type Case, type ScriptStep } from './plan.ts';
import { searchInterleavings } from './race-causes.ts';
import { interleaved, RaceReferences } from './races.ts';
import { swapped } from './scripts.ts';

/** The pauses before the repetitions of the references. A time in a column may have a precision of minutes. */
const PAUSES = [1.1 * SECOND, 1.1 * SECOND, 61 * SECOND];

export type Judge = (execution: Execution) => Finding | undefined;

export interface Proof {
  readonly execution: Execution;
  /** Set if the execution needs no reference. */
  readonly judge?: Judge;
}

export function* prove(batch: Batch, one: Case): Task<Proof> {
  const { lab } = batch;
  if (!(yield* lab.prepare(one.script))) throw new NoVerdict('login-failed', 'a user could not log in');
  const cached = one.oracle === 'cache' ? yield* checkCache(lab, one) : undefined;
  const execution = cached ?? (yield* one.oracle === 'race' ? interleaved(lab, 0, one) : withFault(lab, one));
  if (execution.exchanges.includes(undefined))
    throw new NoVerdict('setup-failed', 'its steps did not provide the values that it needs');
  if (one.at !== undefined && execution.caught === undefined)
    throw new NoVerdict(
      'call-not-sent',
      `${one.at.component} did not send ${one.at.name}. If the code has changed, search again`,
    );
  if (cached === undefined) return { execution };
  const failed = cached.exchanges.find((exchange) => !isOk(exchange));
  if (failed !== undefined)
    throw new NoVerdict('request-failed', `${failed.request.route} got ${failed.status ?? 'no response'}`);
  return { execution, judge: () => (cached.finding && !batch.isIgnored(cached.finding) ? cached.finding : undefined) };
}

/** What a proof is compared with. */
export interface Reference {
  /** Absent if the proof needs none. */
  readonly judge?: Judge;
  /** Why a proof without a difference would not show that the bug is fixed. */
  readonly doubt: string | undefined;
}

export interface ProofPlan {
  readonly case: Case;
  readonly cause: string;
  readonly baseline?: Baseline;
}

/** A case names its call by position. If the calls have changed, the batch also tries the script's other cases. */
export function* referenceFor(batch: Batch, plan: ProofPlan): Task<Reference> {
  const { lab } = batch;
  const { case: one, baseline } = plan;
  const { script } = one;
  if (!(yield* lab.prepare(script))) throw new NoVerdict('login-failed', 'a user could not log in');
  if (one.oracle === 'cache') {
    const write = one.isCold === true ? swapped(script) : script;
    yield* searchCacheScript(batch, { ...write, b: script.read as ScriptStep });
    return { doubt: movedBug(batch, plan) };
  }
  if (lab.habits.logs === undefined) {
    const operation = { route: script.routes[0] as string, setup: script.setup, step: script.a };
    yield* learnRoles(batch, [{ operation, execution: yield* alone(lab, script.a) }], []);
  }
  if (one.oracle === 'fault') {
    const references = new FaultReferences(batch, script);
    for (const pause of [0, ...PAUSES]) yield* references.repeat(pause);
    yield* references.checkIdempotence();
    yield* references.collectStates();
    yield* references.collectLate(one, true);
    if (traceOf(references.first.calls) !== baseline?.trace) yield* searchFaults(batch, script, one.action === 'kill');
    return { judge: (execution) => references.judge(one, execution), doubt: movedBug(batch, plan) };
  }
  const references = new RaceReferences(batch, script, one.isSpread === true);
  if (!(yield* references.collect()))
    throw new NoVerdict('request-failed', 'its requests did not succeed one after the other');
  yield* references.collectJobOrders();
  for (const pause of PAUSES) yield* references.repeat(pause);
  const { lone, serial, comparison } = references;
  if (traceOf(lone[0]?.calls ?? []) !== baseline?.trace) yield* searchInterleavings(batch, references, true);
  const isUnlimited = serial.every((order) => order.exchanges.every(isOk) && !comparison.matches(order, lone));
  const movedLimit =
    baseline?.isBoundary && isUnlimited ? 'its requests do not reach the limit at which they raced' : undefined;
  return { judge: (execution) => references.judge(0, one, execution), doubt: movedBug(batch, plan) ?? movedLimit };
}

function movedBug({ suspects }: Batch, { cause, baseline }: ProofPlan): string | undefined {
  const isSame = (one: Suspect): boolean =>
    baseline === undefined ? (one.formerCause ?? one.cause) === cause : intersects(baseline.data, new Set(one.data));
  const suspect = suspects.find((one) => one.isHarmless !== true && isSame(one));
  return suspect && `the code has changed, and the bug now shows at another call (${suspect.message})`;
}
