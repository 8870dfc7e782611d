/** The limits of YAML designs. They are far above real use, and turn a design that would exhaust time or memory into an immediate error. */
import { hours } from '../../sim/index.ts';
import type { FieldKey } from './field.ts';
import {
  count,
  countOrNone,
  distribution,
  slowness,
  times,
  type Allowance,
  type RateSteps,
  type Replicas,
} from './value-types.ts';

export const LIMITS = {
  /** Length of the file. */
  characters: 1_000_000,
  /** Scalars, lists and maps after aliases are expanded. */
  values: 200_000,
  /** Levels of nesting. */
  depth: 64,
  components: 1_000,
  /** Entries under `faults`. */
  faults: 1_000,
  /** Alternatives written with `|`, in the whole design. */
  variants: 1_000,
  nodes: 20_000,
  /** Pairs of a calling node and a node that it may call. */
  links: 1_000_000,
  /** Rate × duration, summed over all clients and including traffic spikes. */
  requests: 5_000_000,
  /** Probes, polls, checkpoints and repeats of faults in one run. */
  ticks: 5_000_000,
  /** `copies` × `at once`, summed over all workers. */
  jobs: 100_000,
  /** Nodes affected, summed over all faults. */
  faultTargets: 100_000,
  /** `size` ÷ `slides`: the windows that one event is in. */
  overlap: 1_000,
  /** Any count without a limit of its own. */
  count: 1_000_000,
  /** Counts that cost neither time nor memory. */
  freeCount: 1_000_000_000_000,
  /** `at once` of one copy. */
  concurrency: 10_000,
  /** Requests per second that a rate limiter admits. */
  allowance: 1_000_000_000,
  run: hours(1_000),
} as const;

/** `1,000,000`, on every host. */
export const formatLimit = (n: number): string => String(Math.round(n)).replaceAll(/\B(?=(\d{3})+$)/g, ',');

export interface FieldLimit {
  readonly most: number;
  /** The limit with its unit. */
  readonly text: string;
  /** The amount of a value that is compared with the limit. */
  amountOf(value: unknown): number;
}

const upTo = <T = number>(most: number, unit = '', amountOf: (value: T) => number = Number): FieldLimit => ({
  most,
  text: `${formatLimit(most)}${unit}`,
  amountOf: amountOf as (value: unknown) => number,
});

const RUN: FieldLimit = { ...upTo(LIMITS.run), text: `${formatLimit(LIMITS.run / hours(1))}h` };

/** By `kind.field`, or by the name of the field alone. */
const FIELD_LIMITS: ReadonlyMap<string, FieldLimit> = new Map([
  ['document.run', RUN],
  ['copies', upTo(10_000)],
  ['lock service.copies', upTo(100)],
  ['windows.copies', upTo(1_000)],
  ['processor.copies', upTo(1_000)],
  ['shards', upTo(1_000)],
  ['partitions', upTo(1_000)],
  ['replicas', upTo<Replicas>(100, ' replicas', (replicas) => replicas.count)],
  ['at once', upTo(LIMITS.concurrency)],
  ['clients.rate', upTo<RateSteps>(10_000_000, '/s', (steps) => steps.reduce((most, [, r]) => Math.max(most, r), 0))],
  ['lets in', upTo<Allowance>(LIMITS.allowance, ' requests', ({ rate }) => rate)],
  ['give up', upTo(LIMITS.freeCount)],
  ['breaker', upTo<{ readonly failures: number }>(LIMITS.freeCount, ' failures', ({ failures }) => failures)],
  ...['clients.keys', 'holds', 'stock', 'rows', 'costs'].map((name) => [name, upTo(LIMITS.freeCount)] as const),
]);

const FACTOR = upTo<number | { readonly factor?: number }>(1_000_000, 'x', (by) =>
  typeof by === 'number' ? by : (by.factor ?? 0),
);

/** Service times and network delays add up, and their sums must stay within the range of the clock. */
const DELAY: FieldLimit = {
  ...RUN,
  amountOf: (value) => Math.max(0, ...Object.values(value as object).filter((one) => typeof one === 'number')),
};

export function fieldLimit({ kind, name, field: { word } }: FieldKey): FieldLimit | undefined {
  if (word === distribution) return DELAY;
  if (word === times || word === slowness) return FACTOR;
  const own = FIELD_LIMITS.get(`${kind}.${name}`) ?? FIELD_LIMITS.get(name);
  return own ?? (word === count || word === countOrNone ? upTo(LIMITS.count) : undefined);
}
