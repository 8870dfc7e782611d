/**
 * Probabilistic concurrency testing (PCT): random priorities with a few priority changes (Burckhardt, Kothari,
 * Musuvathi, Nagarakatte, "A randomized scheduler with probabilistic guarantees of finding bugs", ASPLOS 2010).
 *
 * A bug has depth d if d ordering constraints between events are enough to expose it. In a run with at most k decisions
 * and n threads, PCT finds such a bug with a probability of at least 1 / (n · k^(d−1)). Every thread gets a random
 * priority, and the enabled thread with the highest priority runs. At d − 1 randomly chosen decisions, that thread's
 * priority drops below all others.
 *
 * Here causal chains replace threads, as in PCT's successor for distributed systems (Ozkan et al., "Randomized testing
 * of distributed systems with probabilistic guarantees", OOPSLA 2018). An event and the first message that it sends
 * belong to one chain, its other messages start new chains, and timers with a fixed order form one chain.
 * Simplifications: this greedy partition into chains is not minimal, so n is larger than necessary, and only steps with
 * an alternative count towards k. Each drop and duplicate happens at a randomly chosen decision, and divides the bound
 * by k again.
 */
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { RandomStream } from '../../random/stream.ts';
import type { Alternative, OrderRules, Position } from '../../world/directed/director.ts';
import type { Chooser, Strategy } from './order-strategy.ts';

/** The options of `pct`. */
export interface PctOptions {
  /**
   * The number of runs.
   * @defaultValue `1_000`
   */
  readonly runs?: number;
  /**
   * The depth d of the bugs to look for, at least 1.
   * @defaultValue `3`
   */
  readonly depth?: number;
  /**
   * The number k of decisions per run.
   * @defaultValue The maximum of the earlier runs, so the first run changes no priority.
   */
  readonly steps?: number;
}

const PCT_OPTIONS: OptionFields<PctOptions> = { runs: true, depth: true, steps: true };

interface PctBoundOptions {
  /** The depth d of the bug. */
  readonly depth: number;
  /** The maximum number k of decisions in a run. */
  readonly steps: number;
  /** The maximum number n of causal chains in a run. */
  readonly chains: number;
}

const PCT_BOUND_OPTIONS: OptionFields<PctBoundOptions> = {
  depth: 'a number of preemptions',
  steps: 'a number of decisions',
  chains: 'a number of chains',
};

/** Returns a lower bound on the probability that one PCT run finds a bug of the given depth. */
export function pctBound(options: PctBoundOptions): number {
  checkOptions(options, PCT_BOUND_OPTIONS, 'pctBound');
  const { depth, steps, chains } = options;
  let bound = 1 / Math.max(1, chains);
  for (let i = 1; i < depth; i++) bound /= Math.max(1, steps);
  return bound;
}

/** Creates a strategy for probabilistic concurrency testing (PCT), which orders events by random priorities. */
export function pct(options: PctOptions = {}): Strategy {
  checkOptions(options, PCT_OPTIONS, 'pct');
  const { runs = 1_000, depth = 3, steps } = options;
  wholeNumber(depth, 'depth');
  if (steps !== undefined) wholeNumber(steps, 'steps');
  return {
    name: `pct, depth ${depth}`,
    runs: wholeNumber(runs, 'runs'),
    start(seed, rules) {
      let most = steps ?? 0;
      return {
        complete: false,
        begin: (index) => chooser(new RandomStream(seed, `order/pct/${index}`), rules, depth, most),
        end({ choices }) {
          if (steps === undefined) most = Math.max(most, choices);
        },
      };
    },
  };
}

function chooser(random: RandomStream, rules: OrderRules, depth: number, steps: number): Chooser {
  // Maps each change point to the new priority. These priorities are distinct, and lower than all random ones.
  const changes = new Map<number, number>();
  for (let i = 1; i < depth && steps > 0; i++) changes.set(random.int(steps), -i);
  const drawn = (count: number): number[] => Array.from({ length: steps > 0 ? count : 0 }, () => random.int(steps));
  const faults = {
    drop: drawn(rules.drops).sort((x, y) => x - y),
    duplicate: drawn(rules.duplicates).sort((x, y) => x - y),
  };
  const priorities = new Map<number, number>();
  const priorityOf = ({ chain }: Alternative): number => {
    return priorities.getOrInsertComputed(chain, () => random.next());
  };
  const highest = (alternatives: readonly Alternative[]): number => {
    let best = 0;
    alternatives.forEach((alternative, i) => {
      if (alternative.act === 'happen' && priorityOf(alternative) > priorityOf(alternatives[best] as Alternative))
        best = i;
    });
    return best;
  };
  return (alternatives: readonly Alternative[], { choices }: Position): number => {
    if (alternatives[0]?.act === 'draw') return random.int(alternatives.length);
    const change = changes.get(choices);
    if (change !== undefined) priorities.set((alternatives[highest(alternatives)] as Alternative).chain, change);
    const best = highest(alternatives);
    const { event } = alternatives[best] as Alternative;
    for (const act of ['drop', 'duplicate'] as const) {
      const faultIndex = alternatives.findIndex((other) => other.act === act && other.event === event);
      if (faultIndex < 0 || !(Number(faults[act][0]) <= choices)) continue;
      faults[act].shift();
      return faultIndex;
    }
    return best;
  };
}
