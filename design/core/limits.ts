/** The limits of YAML designs. They are far above real use, and turn a design that would exhaust time or memory into an immediate error. */
import { hours } from '../../sim/index.ts';

export const LIMITS = {
  /** The length of the file. */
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
  /** `instances` × `concurrency`, summed over all workers. */
  jobs: 100_000,
  /** Nodes affected, summed over all faults. */
  faultTargets: 100_000,
  /** `size` ÷ `slide`, which is the number of windows that one event is in. */
  overlap: 1_000,
  /** Any count that has no specific limit. */
  count: 1_000_000,
  /** Counts that cost neither time nor memory. */
  freeCount: 1_000_000_000_000,
  /** The `concurrency` of one instance. */
  concurrency: 10_000,
  /** Requests per second that a rate limiter admits. */
  rateLimit: 1_000_000_000,
  /** The duration of a run. */
  duration: hours(1_000),
} as const;

/** Formats a number as `1,000,000`, regardless of the locale. */
export const formatLimit = (n: number): string => String(Math.round(n)).replaceAll(/\B(?=(\d{3})+$)/g, ',');

export interface FieldLimit {
  readonly max: number;
  /** The limit with its unit. */
  readonly text: string;
  /** Returns the number in a value that is compared with the limit. */
  amountOf(value: unknown): number;
}

export const upTo = <T = number>(max: number, unit = '', amountOf: (value: T) => number = Number): FieldLimit => ({
  max,
  text: `${formatLimit(max)}${unit}`,
  amountOf: amountOf as (value: unknown) => number,
});

export const MAX_DURATION: FieldLimit = {
  ...upTo(LIMITS.duration),
  text: `${formatLimit(LIMITS.duration / hours(1))}h`,
};

export const MAX_COUNT = upTo(LIMITS.count);

export const MAX_FACTOR = upTo<number | { readonly factor?: number }>(1_000_000, 'x', (by) =>
  typeof by === 'number' ? by : (by.factor ?? 0),
);

/** Service times and network delays add up, and their sums must stay within the range of the clock. */
export const MAX_DELAY: FieldLimit = {
  ...MAX_DURATION,
  amountOf(value) {
    const { points } = value as { readonly points?: readonly (readonly number[])[] };
    return Math.max(0, ...Object.values(points?.at(-1) ?? (value as object)).filter((one) => typeof one === 'number'));
  },
};

export const REQUESTS = 'requests (rate × duration)';

export const TICKS = { quantity: 'periodic events (duration ÷ interval)', limit: LIMITS.ticks };
