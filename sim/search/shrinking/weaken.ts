/**
 * Weaker forms of a fault: fewer nodes, one direction instead of both, loss instead of a partition, delay instead of
 * loss, a pause instead of a crash or stall, or a smaller parameter. Every step is strictly weaker, so shrinking
 * terminates.
 */
import type { Fault, FaultOf } from '../../faults/core/fault.ts';
import { weakerDistribution, weakerNumber } from './weaken-number.ts';

/** Returns the candidates to replace `fault`, weakest first and with the same id. `nodes` lists all node names. */
export function weakerThan(fault: Fault, nodes: readonly string[]): readonly Fault[] {
  return [...otherKinds(fault, nodes), ...fewerTargets(fault, nodes), ...smallerNumbers(fault, STEPS)];
}

/** Like `weakerThan`, with an additional small step, for a search that reports how weak a fault can be. */
export const slightlyWeakerThan = (fault: Fault, nodes: readonly string[]): readonly Fault[] => [
  ...weakerThan(fault, nodes),
  ...smallerNumbers(fault, [0.8]),
];

const USUAL_GRACE = 30_000_000;

/** Returns the fields that all faults have. */
const frame = ({ id, at, for: length, stays }: Fault) => ({
  id,
  at,
  ...(length === undefined ? {} : { for: length }),
  ...(stays === undefined ? {} : { stays }),
});

/** Returns the weaker faults of other kinds or modes. */
export function otherKinds(fault: Fault, nodes: readonly string[]): Fault[] {
  const common = frame(fault);
  switch (fault.kind) {
    case 'region-outage':
    case 'zone-outage':
      return fault.mode === 'crash' ? [{ ...fault, mode: 'isolate' }] : [];
    case 'correlated':
      if (fault.nodes.length === 1) return [{ ...common, kind: fault.mode, node: fault.nodes[0] as string }];
      return fault.mode === 'crash' ? [{ ...fault, mode: 'pause' }] : [];
    case 'stall':
      return [{ ...common, kind: 'pause', node: fault.node }];
    case 'destroy':
    case 'wipe':
    case 'crash-loop':
      return [{ ...common, kind: 'crash', node: fault.node }];
    case 'crash':
      return fault.for === undefined ? [] : [{ ...common, kind: 'pause', node: fault.node }];
    case 'kill':
      return [{ ...common, kind: 'terminate', node: fault.node, grace: USUAL_GRACE }];
    case 'flapping':
      return [{ ...common, kind: 'partition', groups: fault.groups }];
    case 'isolate':
      return oneWays(
        common,
        [fault.node],
        nodes.filter((id) => id !== fault.node),
      );
    case 'partition': {
      const [a = [], b = []] = sidesOf(fault, nodes);
      return fault.groups.length === 2 ? oneWays(common, a, b) : [];
    }
    case 'partition-partial': {
      const [pair] = fault.pairs;
      return fault.pairs.length === 1 && pair !== undefined ? oneWays(common, [pair[0]], [pair[1]]) : [];
    }
    case 'partition-one-way':
      return [{ ...common, kind: 'loss', from: fault.from, to: fault.to, probability: 0.5 }];
    case 'loss':
      return [
        { ...common, kind: 'link-delay', from: fault.from, to: fault.to, extra: { kind: 'constant', value: 100_000 } },
      ];
    case 'clog':
      return clogAsDelay(fault);
    case 'brown-out': {
      const { afterEffect, ...rejecting } = fault;
      return afterEffect === true ? [rejecting] : [];
    }
    case 'split-writes':
      return fault.reset === true ? [{ ...common, kind: fault.kind, from: fault.from, to: fault.to }] : [];
    case 'clock-freeze':
      return fault.clock === 'both'
        ? [
            { ...fault, clock: 'wall' },
            { ...fault, clock: 'monotonic' },
          ]
        : [];
    default:
      return [];
  }
}

function clogAsDelay(fault: FaultOf<'clog'>): Fault[] {
  if (fault.nodes !== undefined) return [];
  const extra = { kind: 'constant', value: 100_000 } as const;
  return [{ ...frame(fault), kind: 'link-delay', from: fault.from ?? '*', to: fault.to ?? '*', extra }];
}

function oneWays(common: ReturnType<typeof frame>, a: readonly string[], b: readonly string[]): Fault[] {
  if (a.length === 0 || b.length === 0) return [];
  return [
    { ...common, kind: 'partition-one-way', from: a, to: b },
    { ...common, kind: 'partition-one-way', from: b, to: a },
  ];
}

function sidesOf({ groups }: FaultOf<'partition'>, nodes: readonly string[]): readonly (readonly string[])[] {
  const named = new Set(groups.flat());
  return groups.map((group) => (group[0] === '*' ? nodes.filter((id) => !named.has(id)) : group));
}

/** Returns shorter lists: each half, and the list without each single item. */
function fewerOf<T>(items: readonly T[]): (readonly T[])[] {
  const { length } = items;
  if (length < 2) return [];
  const half = Math.floor(length / 2);
  const halves = length > 3 ? [items.slice(0, half), items.slice(half)] : [];
  return [...halves, ...items.map((_, i) => items.toSpliced(i, 1))];
}

/** Returns the forms of a fault that target fewer nodes. */
export function fewerTargets(fault: Fault, nodes: readonly string[]): Fault[] {
  switch (fault.kind) {
    case 'partition':
    case 'flapping':
      return fewerInGroups(fault);
    case 'partition-partial':
      return fewerOf(fault.pairs).map((pairs) => ({ ...fault, pairs }));
    case 'noisy-neighbour':
    case 'breakdowns':
    case 'rolling-restart':
    case 'correlated':
      return fewerOf(fault.nodes).map((names) => ({ ...fault, nodes: names }));
    case 'clog': {
      if (fault.nodes !== undefined) return fewerOf(fault.nodes).map((names) => ({ ...fault, nodes: names }));
      return fewerEnds(fault, nodes);
    }
    case 'partition-one-way':
    case 'connection-reset':
    case 'connection-close':
    case 'split-writes':
    case 'link-delay':
    case 'jitter':
    case 'loss':
    case 'duplicate':
    case 'reorder':
    case 'bandwidth':
      return fewerEnds(fault, nodes);
    case 'traffic-spike':
    case 'hot-key':
    case 'bad-version':
      return fewerOf(fault.nodes === '*' ? nodes : fault.nodes).map((names) => ({ ...fault, nodes: names }));
    default:
      return [];
  }
}

function fewerInGroups(fault: FaultOf<'partition' | 'flapping'>): Fault[] {
  const { groups } = fault;
  const whole = groups.length > 2 ? groups.map((_, i) => ({ ...fault, groups: groups.toSpliced(i, 1) })) : [];
  const thinner = groups.flatMap((group, i) =>
    fewerOf(group).map((part) => ({ ...fault, groups: groups.with(i, part) })),
  );
  return [...whole, ...thinner];
}

type WithEnds = Extract<Fault, { from?: unknown }>;

function fewerEnds<F extends WithEnds>(fault: F, nodes: readonly string[]): F[] {
  const end = (names: '*' | readonly string[] | undefined) =>
    fewerOf(names === undefined || names === '*' ? nodes : names);
  return [...end(fault.to).map((to) => ({ ...fault, to })), ...end(fault.from).map((from) => ({ ...fault, from }))];
}

/** The scale factors to try: a large step, then a small one. */
const STEPS = [0.125, 0.5] as const;

const smallerNumbers = (fault: Fault, steps: readonly number[]): Fault[] =>
  steps.flatMap((by) => smaller(fault, by) ?? []);

/** Scales the severity of a fault by `by`. Returns undefined if it has no parameter that can be reduced. */
function smaller(fault: Fault, by: number): Fault | undefined {
  const fields: Record<string, unknown> = {};
  const put = (field: string, value: unknown): void => void (value === undefined || (fields[field] = value));
  const has = fault as unknown as Readonly<Record<string, unknown>>;
  for (const [field, kind] of NUMBERS) {
    const value = has[field];
    if (typeof value === 'number') put(field, weakerNumber(value, kind, by));
    else if (typeof value === 'object' && value !== null && kind === 'law')
      put(field, weakerDistribution(value as never, by));
  }
  return Object.keys(fields).length === 0 ? undefined : ({ ...fault, ...fields } as Fault);
}

const NUMBERS = [
  ['probability', 'share'],
  ['share', 'share'],
  ['factor', 'factor'],
  ['by', 'shift'],
  ['ppm', 'ppm'],
  ['window', 'duration'],
  ['bytesPerSecond', 'rate'],
  ['extra', 'law'],
  ['delay', 'law'],
] as const;
