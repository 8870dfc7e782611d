import { wholeNumber } from '../sim/base/numbers.ts';
import * as fc from 'fast-check';
import { ConfigError } from '../sim/base/errors.ts';
import { parsePeriod, type Duration, type Micros } from '../sim/base/time.ts';
import type { Arbitrary } from './arbitrary.ts';
import { fewer } from './shrink-schedule.ts';
import { shrinksOf } from './shrinks.ts';

/** The options of `workloads`. */
export interface WorkloadsOptions {
  /**
   * The latest time at which an operation may be due.
   * @defaultValue `'10s'`
   */
  readonly within?: Duration;
  /**
   * The maximum number of operations, at least 1.
   * @defaultValue `50`
   */
  readonly operations?: number;
  /**
   * The keys that operations access, simplest first.
   * @defaultValue `['k1', 'k2', 'k3']`
   */
  readonly keys?: readonly string[];
  /**
   * The operation names, simplest first.
   * @defaultValue `['read', 'write']`
   */
  readonly names?: readonly string[];
}

/** An operation that a client intends to start. */
export interface PlannedOperation {
  /** The intended start, relative to the start of the workload. */
  readonly at: Micros;
  readonly key: string;
  readonly f: string;
}

/**
 * Creates a fast-check arbitrary for workloads: non-empty lists of operations in time order. A workload is a recording
 * that `replayTrace` (`orrery/models`) can play. Pass it to a function that creates the scenario, and let the client's
 * `operation` look up the intended entry. It shrinks to fewer and earlier operations, and to the first key and name.
 * @throws ConfigError if an option is invalid.
 */
export function workloads(options: WorkloadsOptions = {}): Arbitrary<readonly PlannedOperation[]> {
  const { operations = 50, keys = ['k1', 'k2', 'k3'], names = ['read', 'write'] } = options;
  const within = parsePeriod(options.within ?? '10s', 'workloads.within');
  wholeNumber(operations, 'workloads.operations');
  if (keys.length === 0) throw new ConfigError('workloads.keys', keys, 'at least one key');
  if (names.length === 0) throw new ConfigError('workloads.names', names, 'at least one name');
  return new Workloads(within, operations, keys, names);
}

/** The shrink context of a simplified workload. Removing operations has already failed for it, so that is tried last. */
const SIMPLER = 'simpler';

class Workloads extends fc.Arbitrary<readonly PlannedOperation[]> {
  private readonly within: Micros;
  private readonly most: number;
  private readonly keys: readonly string[];
  private readonly names: readonly string[];

  constructor(within: Micros, most: number, keys: readonly string[], names: readonly string[]) {
    super();
    this.within = within;
    this.most = most;
    this.keys = keys;
    this.names = names;
  }

  override generate(random: fc.Random): fc.Value<readonly PlannedOperation[]> {
    const one = (from: readonly string[]): string => from[random.nextInt(0, from.length - 1)] as string;
    const planned = Array.from({ length: random.nextInt(1, this.most) }, () => ({
      at: random.nextInt(0, this.within),
      key: one(this.keys),
      f: one(this.names),
    }));
    return new fc.Value(
      planned.sort((a, b) => a.at - b.at),
      undefined,
    );
  }

  override canShrinkWithoutContext(value: unknown): value is readonly PlannedOperation[] {
    return (
      Array.isArray(value) && value.length > 0 && value.length <= this.most && value.every((one) => this.plans(one))
    );
  }

  private plans(one: unknown): boolean {
    if (typeof one !== 'object' || one === null) return false;
    const { at, key, f } = one as PlannedOperation;
    return Number.isInteger(at) && at >= 0 && at <= this.within && this.keys.includes(key) && this.names.includes(f);
  }

  override shrink(
    value: readonly PlannedOperation[],
    context: unknown,
  ): IteratorObject<fc.Value<readonly PlannedOperation[]>> {
    return shrinksOf(this.smaller(value, context));
  }

  private *smaller(
    planned: readonly PlannedOperation[],
    context: unknown,
  ): Generator<fc.Value<readonly PlannedOperation[]>> {
    if (context !== SIMPLER) yield* shorter(planned);
    for (const [i, one] of planned.entries()) {
      for (const simpler of this.simplerThan(one)) {
        const changed = planned.with(i, simpler).toSorted((a, b) => a.at - b.at);
        yield new fc.Value(changed, SIMPLER);
      }
    }
    if (context === SIMPLER) yield* shorter(planned);
  }

  private *simplerThan(one: PlannedOperation): Generator<PlannedOperation> {
    const key = this.keys[0] as string;
    const f = this.names[0] as string;
    if (one.at > 0) yield { ...one, at: 0 };
    if (one.at > 1) yield { ...one, at: Math.floor(one.at / 2) };
    if (one.key !== key) yield { ...one, key };
    if (one.f !== f) yield { ...one, f };
  }
}

/**
 * Yields workloads with fewer operations. Those that only shift the random values of later messages have moved to time 0,
 * and each number of them gives other values. Every such number is therefore tried, the smallest first.
 */
function* shorter(planned: readonly PlannedOperation[]): Generator<fc.Value<readonly PlannedOperation[]>> {
  const atStart = planned.filter(({ at }) => at === 0).length;
  for (let count = Math.min(atStart, planned.length - 1); count > 1; count--)
    yield new fc.Value(planned.slice(count), undefined);
  for (const left of fewer(planned)) if (left.length > 0) yield new fc.Value(left, undefined);
}
