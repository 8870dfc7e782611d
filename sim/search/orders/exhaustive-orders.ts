/**
 * Exhaustive exploration of event orders by re-execution: stateless model checking (Godefroid, "Model checking for
 * programming languages using VeriSoft", POPL 1997; Musuvathi et al., "Finding and reproducing heisenbugs in concurrent
 * programs", OSDI 2008).
 *
 * A run is determined by its decisions. Each run follows a prefix of decisions and then always takes the first
 * alternative. Every alternative that it skips becomes the prefix of a later run. A *deviation* is a decision for any
 * alternative but the first. Prefixes with fewer deviations run first, so the first violation found is closest to the
 * normal order. A bound on deviations excludes the most unusual orders (the delay bound of Emmi, Qadeer, Rakamarić,
 * POPL 2011, counted once per decision).
 *
 * A small random draw is a decision too, like VeriSoft's `VS_toss`. Its first alternative is the seed's value.
 *
 * If two prefixes reach the same state (see OrderState), its successors are explored only once. This is partial-order
 * reduction by state caching, so the second prefix still has to run. Memory use is one prefix per untried alternative.
 */
import { numberWithin, wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { SimulationError } from '../../base/errors.ts';
import type { Chooser, StrategyState, Explored, Strategy } from './order-strategy.ts';

/** The options of `exhaustive`. */
export interface ExhaustiveOptions {
  /**
   * The maximum number of runs. If it is reached, the exploration is incomplete.
   * @defaultValue `100_000`
   */
  readonly runs?: number;
  /**
   * The maximum number of decisions per run that deviate from the default order.
   * @defaultValue No limit.
   */
  readonly deviations?: number;
  /**
   * Whether to explore the successors of identical states only once.
   * @defaultValue `true`
   */
  readonly prune?: boolean;
}

const EXHAUSTIVE_OPTIONS: OptionFields<ExhaustiveOptions> = { runs: true, deviations: true, prune: true };

const RANDOM_VALUES = 16;

/**
 * Creates a strategy that tries every event order and every value of small random draws (stateless model checking),
 * starting with the least unusual.
 */
export function exhaustive(options: ExhaustiveOptions = {}): Strategy {
  checkOptions(options, EXHAUSTIVE_OPTIONS, 'exhaustive');
  const { runs = 100_000, deviations = Infinity, prune = true } = options;
  numberWithin(deviations, 'deviations', { min: 0, max: Infinity });
  const bound =
    deviations === Infinity ? '' : `, at most ${deviations} ${deviations === 1 ? 'deviation' : 'deviations'}`;
  return {
    name: `exhaustive${bound}`,
    runs: wholeNumber(runs, 'runs'),
    randomValues: RANDOM_VALUES,
    start: () => new Tree(deviations, prune),
  };
}

/** The path to an untried alternative: the decisions of `before` up to position `at`, followed by `index`. */
interface Prefix {
  readonly before: readonly number[];
  readonly at: number;
  readonly index: number;
}

class Tree implements StrategyState {
  /** The untried prefixes, by number of deviations. Each list is a stack. */
  private readonly open: Prefix[][] = [[]];
  private readonly most: number;
  private readonly prune: boolean;
  private readonly seen = new Set<string>();
  private decisions: number[] = [];
  private deviations = 0;
  private begun = false;
  private bounded = false;

  constructor(most: number, prune: boolean) {
    this.most = most;
    this.prune = prune;
  }

  get states(): number | undefined {
    return this.prune ? this.seen.size : undefined;
  }

  get complete(): boolean {
    return this.begun && !this.bounded && this.open.every((prefixes) => prefixes.length === 0);
  }

  begin(): Chooser | undefined {
    const deviations = this.begun ? this.open.findIndex((prefixes) => prefixes.length > 0) : 0;
    if (deviations < 0) return undefined;
    const prefix = this.open[deviations]?.pop();
    this.begun = true;
    this.deviations = deviations;
    const given = prefix === undefined ? [] : [...prefix.before.slice(0, prefix.at), prefix.index];
    this.decisions = given.slice();
    let isKnown = false;
    return (alternatives, position) => {
      const at = position.choices;
      const decision = given[at];
      if (decision !== undefined) {
        if (decision < alternatives.length) return decision;
        throw new SimulationError(
          'determinism',
          `decision ${at} had an alternative ${decision} in an earlier run but not in this one: the scenario is not deterministic`,
        );
      }
      isKnown ||= this.prune && this.knows(position.state());
      this.decisions.push(0);
      if (!isKnown) this.branch(at, alternatives.length);
      return 0;
    };
  }

  private knows(state: string): boolean {
    if (this.seen.has(state)) return true;
    this.seen.add(state);
    return false;
  }

  private branch(at: number, alternatives: number): void {
    if (this.deviations >= this.most) {
      this.bounded = true;
      return;
    }
    const list = (this.open[this.deviations + 1] ??= []);
    for (let index = alternatives - 1; index > 0; index--) list.push({ before: this.decisions, at, index });
  }

  end({ cut }: Explored): void {
    if (cut) this.bounded = true;
  }
}
