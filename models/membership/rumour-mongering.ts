/**
 * Rumour mongering and its stopping rules (Demers et al., "Epidemic algorithms for replicated database maintenance",
 * 1987, §1.4).
 *
 * A member that has a rumour sends it to a random peer each round, until it loses interest. With *feedback*, only sends
 * to a peer that already knew the rumour count towards stopping. In *blind* mode, every send counts. With a *counter*,
 * the member stops after k consecutive sends that count, and a send that was new to the peer resets the counter. With a
 * *coin*, it stops with probability 1/k after each send that counts.
 *
 * Delivery is not guaranteed. The residue, which is the fraction of members never reached, is e^(−traffic) for all
 * variants. With feedback and a counter it is about e^(−(k+1)), for a traffic of k + 1 messages per member. To reach
 * every member, combine it with anti-entropy (see epidemic.ts).
 */
import { checkOptions, oneOf, wholeNumber, type OptionFields, type RandomStream } from '../../sim/index.ts';

export interface RumourOptions {
  /**
   * With `feedback`, only sends to a peer that already knew the rumour count towards stopping. With `blind`, every send
   * counts.
   * @defaultValue `'feedback'`
   */
  readonly response?: 'feedback' | 'blind';
  /**
   * With `counter`, a member stops after `k` consecutive sends that count. With `coin`, it stops with probability 1/`k`
   * after each.
   * @defaultValue `'counter'`
   */
  readonly stop?: 'counter' | 'coin';
  /**
   * The parameter of the stopping rule, at least 1. Higher values reach more members with more traffic.
   * @defaultValue `4`
   */
  readonly k?: number;
}

const RUMOUR_OPTIONS: OptionFields<RumourOptions> = { response: true, stop: true, k: true };

/**
 * The rumours that a member is still spreading, each with the number of consecutive sends that counted towards
 * stopping.
 */
export type HotRumours = Map<string, number>;

export class RumourMongering {
  readonly feedback: boolean;
  private readonly coin: boolean;
  private readonly k: number;

  /** @throws ConfigError if an option is invalid. */
  constructor(options: RumourOptions = {}) {
    checkOptions(options, RUMOUR_OPTIONS, 'rumours');
    const { response = 'feedback', stop = 'counter', k = 4 } = options;
    oneOf(response, ['feedback', 'blind'], 'rumours.response');
    oneOf(stop, ['counter', 'coin'], 'rumours.stop');
    wholeNumber(k, 'rumours.k');
    this.feedback = response === 'feedback';
    this.coin = stop === 'coin';
    this.k = k;
  }

  /**
   * Records one send of a rumour and applies the stopping rule. `news` is whether the rumour was new to the recipient,
   * and is ignored in blind mode.
   */
  told(hot: HotRumours, id: string, news: boolean, random: RandomStream): void {
    const count = hot.get(id);
    if (count === undefined) return;
    if (this.feedback && news) {
      hot.set(id, 0);
      return;
    }
    const isOver = this.coin ? random.chance(1 / this.k) : count + 1 >= this.k;
    if (isOver) hot.delete(id);
    else hot.set(id, count + 1);
  }
}
