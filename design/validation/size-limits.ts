/** Limits on totals that several fields make together: nodes, links, requests, periodic events. Nothing here allocates per node. */
import { s } from '../../sim/index.ts';
import type { Design, FaultDesign, ComponentDesign } from '../language/topology.ts';
import { FAULTS } from '../language/fault-types.ts';
import type { Inconsistency } from '../framework/validation.ts';
import { formatLimit, LIMITS } from '../core/limits.ts';
import { WARM } from '../framework/calls.ts';
import { isDisabled } from '../core/special-values.ts';
import type { RateSteps, Replicas } from '../core/value-types.ts';

/** What one field adds to a total. */
type Share = readonly [path: string, amount: number];

/** The first total that exceeds its limit, reported at the field that adds most to it. */
export function sizeProblems(design: Design): readonly Inconsistency[] {
  const sizes = new Map(design.parts.map((part) => [part.name, nodeCount(part)]));
  const nodes = [...sizes.values()].reduce((sum, count) => sum + count, 0);
  const sizeOf = (name: unknown): number => (name === '*' ? nodes : (sizes.get(String(name)) ?? 1));
  const faults = [...design.faults.entries()].filter(([, fault]) => !isDisabled(fault));
  const each = (shares: (part: ComponentDesign) => readonly Share[]): readonly Share[] => design.parts.flatMap(shares);
  const totals: readonly (readonly [what: string, limit: number, shares: readonly Share[]])[] = [
    ['nodes', LIMITS.nodes, each((part) => [[sizePath(part), nodeCount(part)]])],
    ['links between nodes (callers × callees)', LIMITS.links, each((part) => links(part, sizeOf))],
    ['requests (rate × duration)', LIMITS.requests, each((part) => requests(part, design))],
    ['concurrent jobs (copies × at once)', LIMITS.jobs, each(jobs)],
    [
      'periodic events (duration ÷ interval)',
      LIMITS.ticks,
      [
        ...each((part) => ticks(part, design.run, sizeOf)),
        ...faults.flatMap(([i, fault]) => repeats(fault, i, design.run, sizeOf)),
      ],
    ],
    [
      'fault targets',
      LIMITS.faultTargets,
      faults.map(([i, fault]): Share => [`faults.${i}`, targetCount(fault, sizeOf)]),
    ],
    ...design.parts.map((part) => ['overlapping windows (size ÷ slides)', LIMITS.overlap, overlap(part)] as const),
  ];
  for (const [what, limit, shares] of totals) {
    const total = shares.reduce((sum, [, amount]) => sum + amount, 0);
    if (total <= limit) continue;
    const [path] = shares.reduce((largest, share) => (share[1] > largest[1] ? share : largest));
    return [{ path, message: `the design has ${formatLimit(total)} ${what}; the limit is ${formatLimit(limit)}` }];
  }
  return [];
}

type SizeOf = (name: unknown) => number;

const numberAt = ({ values }: Pick<ComponentDesign, 'values'>, field: string): number | undefined =>
  typeof values[field] === 'number' ? values[field] : undefined;

/** The nodes of one shard. */
function groupSize(part: ComponentDesign): number {
  const replicas = part.values['replicas'] as Replicas | undefined;
  return replicas === undefined ? (numberAt(part, 'copies') ?? 1) : replicas.count + 1;
}

const nodeCount = (part: ComponentDesign): number => groupSize(part) * (numberAt(part, 'shards') ?? 1);

function sizePath({ name, values }: ComponentDesign): string {
  const field = ['shards', 'copies', 'replicas'].find((one) => values[one] !== undefined);
  return field === undefined ? `parts.${name}` : `parts.${name}.${field}`;
}

function links(part: ComponentDesign, sizeOf: SizeOf): readonly Share[] {
  const { name, is, calls, values } = part;
  const knowsPeers = is === 'lock service' || values['replicas'] !== undefined;
  return [
    ...calls.map(({ to }): Share => [`parts.${name}.calls.${to}`, nodeCount(part) * sizeOf(to)]),
    [sizePath(part), knowsPeers ? nodeCount(part) * groupSize(part) : 0],
  ];
}

function requests(part: ComponentDesign, { run, faults }: Design): readonly Share[] {
  const steps = part.values['rate'] as RateSteps | undefined;
  if (part.is !== 'clients' || steps === undefined) return [];
  const end = Math.min(run, numberAt(part, 'until') ?? run - s(1));
  const between = (from: number, until: number): number =>
    steps.reduce((sum, [at, rate], i) => {
      const begin = Math.max(steps.length === 1 ? 0 : at, from, WARM);
      return sum + (rate * Math.max(0, Math.min(steps[i + 1]?.[0] ?? end, until, end) - begin)) / s(1);
    }, 0);
  const spikes = faults.flatMap((fault, i) => {
    const [at, by] = [numberAt(fault, 'at'), numberAt(fault, 'by')];
    const applies = fault.kind === 'traffic-spike' && !isDisabled(fault) && fault.on.includes(part.name);
    return applies && at !== undefined && by !== undefined
      ? [{ i, at, until: at + (numberAt(fault, 'for') ?? run), by }]
      : [];
  });
  // Spikes that overlap multiply, so the run is cut at every start and end.
  const cuts = [...new Set(spikes.flatMap(({ at, until }) => [at, until]))].toSorted((a, b) => a - b);
  const extra = cuts.slice(1).flatMap((until, k): Share[] => {
    const from = cuts[k] as number;
    const active = spikes.filter((spike) => spike.at <= from && until <= spike.until);
    const factor = active.reduce((product, { by }) => product * by, 1);
    const usual = between(from, until);
    return factor > 1 && usual > 0 ? [[`faults.${active.at(-1)?.i}.by`, usual * (factor - 1)]] : [];
  });
  return [[`parts.${part.name}.rate`, between(0, end)], ...extra];
}

const jobs = (part: ComponentDesign): readonly Share[] =>
  part.is === 'workers' ? [[`parts.${part.name}.at once`, nodeCount(part) * (numberAt(part, 'at once') ?? 1)]] : [];

const INTERVALS = ['probes', 'every', 'checkpoints', 'settles', 'idle', 'failover'];

function ticks(part: ComponentDesign, run: number, sizeOf: SizeOf): readonly Share[] {
  const targets = part.calls.reduce((sum, { to }) => sum + sizeOf(to), 0);
  return INTERVALS.flatMap((field): Share[] => {
    const interval = numberAt(part, field);
    if (interval === undefined) return [];
    return [[`parts.${part.name}.${field}`, (run / interval) * nodeCount(part) * (field === 'probes' ? targets : 1)]];
  });
}

function targetCount({ kind, on }: FaultDesign, sizeOf: SizeOf): number {
  if (FAULTS[kind]?.target !== 'pairs') return on.flat().reduce((sum, name) => sum + sizeOf(name), 0);
  return on.reduce((sum, [a, b]) => sum + sizeOf(a) * sizeOf(b), 0);
}

/** Faults that switch on and off. */
function repeats(fault: FaultDesign, i: number, run: number, sizeOf: SizeOf): readonly Share[] {
  const phases = numberAt(fault, 'every') === undefined ? ['up', 'down', 'mtbf', 'mttr', 'dies after'] : ['every'];
  const cycle = phases.reduce((sum, field) => sum + (numberAt(fault, field) ?? 0), 0);
  const lasts = Math.min(numberAt(fault, 'for') ?? run, run);
  return cycle === 0 ? [] : [[`faults.${i}`, (lasts / cycle) * targetCount(fault, sizeOf)]];
}

function overlap(part: ComponentDesign): readonly Share[] {
  const [size, slides] = [numberAt(part, 'size'), numberAt(part, 'slides')];
  return size === undefined || slides === undefined ? [] : [[`parts.${part.name}.slides`, size / slides]];
}
