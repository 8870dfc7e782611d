/**
 * Finds the event that lost an acknowledged write. A check only knows that the write is missing at the end, so the run is
 * repeated, and the store is read between its events. Each repetition narrows the range after the write was last seen.
 */
import type { Operation, RunResult, Scenario, World } from '../../sim/internal.ts';
import type { LossCause, LossProbe } from '../../sim/check/core/loss.ts';
import { EventKind } from '../../sim/world/event-kind.ts';
import { leadingVerdict } from '../facts/headline.ts';
import { followed } from './followed-run.ts';
import { rerun } from './rerun.ts';

/** The number of evenly spaced reads in one repetition. A read can be a database query. */
const READS = 200;

/** A read of the store after the event with the number `event`. */
interface Reading {
  readonly event: number;
  readonly isStored: boolean;
  /** The explanation if this event lost the write. */
  readonly cause: LossCause | undefined;
}

interface Target {
  readonly result: RunResult;
  readonly scenario: Scenario;
  readonly check: string;
  readonly write: Operation;
}

/** Returns the result with the observed cause of the loss that its leading verdict reports, if it can be observed. */
export function withDatedLoss(result: RunResult, scenario: Scenario): RunResult {
  const verdict = leadingVerdict(result);
  const { witness, check = '' } = verdict ?? {};
  const lost = witness?.lost;
  const write = result.operations[lost?.operation ?? -1];
  if (witness === undefined || lost === undefined || write === undefined) return result;
  // Only a plain crash of the acknowledging node is in doubt, because that node may be a proxy.
  if (lost.stored !== undefined || (lost.by !== undefined && lost.by.kind !== 'crash')) return result;
  if (lost.by?.kind === 'crash' && lost.by.successor !== undefined) return result;
  const by = findLoss({ result, scenario, check, write }, 0, result.engine.events);
  if (by === undefined || by.at === lost.by?.at) return result;
  const dated = { ...witness, lost: { ...lost, by } };
  return { ...result, verdicts: result.verdicts.map((one) => (one === verdict ? { ...one, witness: dated } : one)) };
}

function findLoss(target: Target, from: number, to: number): LossCause | undefined {
  const readings = readStore(target, from, to);
  const last = readings.findLastIndex(({ isStored }) => isStored);
  const stored = readings[last];
  const next = readings[last + 1];
  if (stored === undefined || next === undefined) return undefined;
  if (next.event === stored.event + 1) return next.cause;
  return next.event - stored.event < to - from ? findLoss(target, stored.event, next.event) : undefined;
}

/** Reads the store from the acknowledgement on: at intervals in a range of events, and around each fault in it. */
function readStore({ result, scenario, check, write }: Target, from: number, to: number): readonly Reading[] {
  const readings: Reading[] = [];
  const interval = Math.ceil((to - from) / READS);
  const faultTimes = new Set(result.faults.flatMap(({ at, until = at }) => [at, until]));
  const crashes = new Map<string, LossCause>();
  let probe: Partial<LossProbe> = {};
  let event = 0;
  const read = (cause?: LossCause): void => {
    if (event >= from && event <= to && readings.at(-1)?.event !== event)
      readings.push({ event, cause, isStored: tryRead(probe, write) });
  };
  const repeated = followed(scenario, {
    check({ name }, run) {
      if (name === check) probe = run as Partial<LossProbe>;
    },
    start(world) {
      if (probe.isStored === undefined) throw new Error('the check cannot read the store during a run');
      event = readings.length = 0;
      world.observers.push({
        handled: () => undefined,
        crashed: ({ id }, { crashFaults }) =>
          void crashes.set(id, { kind: 'crash', at: world.now, node: id, faults: crashFaults }),
      });
    },
    event(world, dispatch) {
      const isAcknowledged = world.now >= write.completedAt;
      const isSpecial = world.now === write.completedAt || (isControl(world) && faultTimes.has(world.now));
      if (isAcknowledged && isSpecial) read();
      event++;
      if (!isAcknowledged || !(isSpecial || event === to || (event - from) % interval === 0)) return dispatch();
      read(causeOf(world, dispatch, crashes));
    },
  });
  // Reading must not have changed the run.
  return rerun(result, repeated)?.digest === result.digest ? readings : [];
}

const isControl = ({ queue }: World): boolean => queue.kind === EventKind.control;

/** Handles an event. If it crashes or reboots a node, that crash is the cause; otherwise the node that handles it is. */
function causeOf(world: World, dispatch: () => void, crashes: ReadonlyMap<string, LossCause>): LossCause | undefined {
  const { nodes, queue, now } = world;
  const handler = isControl(world) ? undefined : nodes[queue.node];
  const before = nodes.map(({ id, life }) => ({ life, crash: crashes.get(id) }));
  dispatch();
  const [crash, ...others] = nodes.flatMap(({ id, life }, i) =>
    life === before[i]?.life && crashes.get(id) === before[i].crash ? [] : (crashes.get(id) ?? []),
  );
  if (crash !== undefined) return others.length === 0 ? crash : { ...crash, kind: 'removal' };
  return handler && { kind: 'removal', at: now, node: handler.id, faults: [] };
}

/** The user's function expects the end of the run, and can throw while a store is down. */
function tryRead(probe: Partial<LossProbe>, write: Operation): boolean {
  try {
    return probe.isStored?.(write) === true;
  } catch {
    return false;
  }
}
