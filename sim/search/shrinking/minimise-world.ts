/** Shrinking steps that remove request sequences, nodes and network jitter. */
import { unlessInvalid } from '../../base/errors.ts';
import { conditionsOf, extendedBy } from '../../base/run-seed.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import { parseFault, type Fault } from '../../faults/core/fault.ts';
import type { FaultSchedule } from '../../faults/core/schedule.ts';
import { checkTargets, knownTargets, type KnownTargets } from '../../faults/core/targets.ts';
import { resolveLimits } from '../../faults/nemesis/limits.ts';
import { readParams } from '../../run/params.ts';
import type { RunResult } from '../../run/result.ts';
import { settledAfter } from '../../run/slow-connections.ts';
import { nemesisOf, topologyOf } from '../../run/topology-of.ts';
import { smallestAccepted } from './bisect.ts';
import { ddmin } from './ddmin.ts';
import type { ShrinkState } from './shrink-state.ts';
import type { Trial } from '../trials/trial.ts';
import { carrying } from '../../world/clients/request-sequence.ts';

const TRIES = 5;

/** Removes the request sequences that the failure does not need. At least one stays. `shown` is a failing run, which lists them. */
export function dropSequences(m: ShrinkState, shown: RunResult): void {
  const { sequences = shown.sequences } = m.trial;
  if (typeof sequences !== 'object') return;
  ddmin(
    sequences,
    (kept) => kept.length > 0 && m.accept('operations', { ...m.trial, sequences: carrying(sequences[0], kept) }),
  );
}

/** Lowers the parameters that set the number of nodes. Removed nodes are also removed from the faults' targets. */
export function removeNodes(m: ShrinkState): void {
  const hasFewer = (trial: Trial | undefined): trial is Trial =>
    trial !== undefined && topologyOf(m.scenario, trial.params).nodes.length < m.topology.nodes.length;
  for (const [name, { kind }] of Object.entries(m.scenario.params)) {
    const size = m.trial.params[name] as number;
    if (kind !== 'count' || !hasFewer(resized(m, name, size - 1))) continue;
    const accept = (trial: Trial | undefined): boolean => trial !== undefined && m.accept('nodes', trial);
    smallestAccepted(Math.min(1, size), size, (n) => accept(resized(m, name, n)), { tries: TRIES });
  }
}

/** Returns undefined if the scenario cannot be built with this size. */
function resized({ scenario, trial }: ShrinkState, name: string, size: number): Trial | undefined {
  return unlessInvalid(() => {
    const params = readParams(scenario.params, { ...trial.params, [name]: size });
    const known = knownTargets(topologyOf(scenario, params).nodes);
    const limited = trial.limited && limitsOf(trial.limited, known);
    return { ...trial, params, faults: pruned(trial.faults, known), ...(limited && { limited }) };
  });
}

function limitsOf(
  { only, ...rest }: NonNullable<Trial['limited']>,
  { nodes }: KnownTargets,
): NonNullable<Trial['limited']> {
  return {
    ...rest,
    ...(only && { only: Object.fromEntries(Object.entries(only).filter(([id]) => nodes.includes(id))) }),
  };
}

/** Adapts a schedule to a smaller world: drops the names of missing nodes, and faults that have no target left. */
export function pruned(faults: FaultSchedule, known: KnownTargets): FaultSchedule {
  const checked = (fault: Fault): Fault => {
    const left = parseFault(prunedFault(fault, new Set(known.nodes)), fault.id);
    checkTargets(left, fault.id, known);
    return left;
  };
  return faults.flatMap((fault) => unlessInvalid(() => checked(fault)) ?? []);
}

function prunedFault(fault: Fault, nodes: ReadonlySet<string>): Record<string, unknown> {
  const there = (name: string): boolean => name === '*' || nodes.has(name);
  const left: Record<string, unknown> = { ...fault };
  for (const field of ['nodes', 'from', 'to']) {
    const names = left[field];
    if (Array.isArray(names)) left[field] = (names as string[]).filter(there);
  }
  if ('groups' in fault)
    left['groups'] = fault.groups.map((group) => group.filter(there)).filter((group) => group.length > 0);
  if ('pairs' in fault) left['pairs'] = fault.pairs.filter((pair) => pair.every(there));
  return left;
}

/** Tries to fix every message's latency at its mean. */
export function flattenNoise(m: ShrinkState): void {
  if (m.trial.noise === undefined) m.accept('noise', { ...m.trial, noise: 'nominal' });
}

/** Lets a run that ends with a dead connection continue, so that its report shows what the nodes do when they notice. */
export function outlastConnections(m: ShrinkState, result: RunResult | undefined): void {
  const verdict = result?.verdicts.find((one) => isCheckNamed(one, m.oracle.property));
  if (result?.connectionsDueAt === undefined || verdict?.witness?.isConfirmedLater !== true) return;
  const added = settledAfter(result.connectionsDueAt) - result.engine.reached;
  m.accept('time', { ...m.trial, seed: extendedBy(m.trial.seed, added) });
}

/** Tries the run at its usual length, if its faults leave the usual quiet periods. */
export function dropExtension(m: ShrinkState): void {
  const { seed, params, faults } = m.trial;
  if (conditionsOf(seed).extension === undefined) return;
  const { topology, limits } = nemesisOf(m.scenario, params);
  const { begin, heal } = resolveLimits(limits, topology, m.oracle.safetyOnly);
  if (faults.every((fault) => fault.at >= begin && fault.at + (fault.for ?? 0) <= heal))
    m.accept('time', { ...m.trial, seed: conditionsOf(seed).base });
}
