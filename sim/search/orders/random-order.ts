/**
 * Random event orders: at each step, every alternative is equally likely. This is the baseline for other strategies.
 */
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { RandomStream } from '../../random/stream.ts';
import type { Strategy } from './order-strategy.ts';

/** The options of `randomOrder`. */
export interface RandomOrderOptions {
  /**
   * The number of runs.
   * @defaultValue `1_000`
   */
  readonly runs?: number;
}

const RANDOM_ORDER_OPTIONS: OptionFields<RandomOrderOptions> = { runs: true };

/** Creates a strategy that chooses the next event uniformly at random. */
export function randomOrder(options: RandomOrderOptions = {}): Strategy {
  checkOptions(options, RANDOM_ORDER_OPTIONS, 'randomOrder');
  const { runs = 1_000 } = options;
  return {
    name: 'random order',
    runs: wholeNumber(runs, 'runs'),
    start: (seed) => ({
      complete: false,
      begin(index) {
        const random = new RandomStream(seed, `order/random/${index}`);
        return (alternatives) => random.int(alternatives.length);
      },
      end() {},
    }),
  };
}
