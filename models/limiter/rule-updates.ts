/**
 * Rate limit rules that change at run time. Each gateway polls the store at its own offset, so gateways disagree for up
 * to one interval after a change. Invalid rules are ignored, and new rules reset the counts. A restarted gateway uses
 * the rules in its options until its first poll.
 */
import { CallError, checkOptions, ConfigError, parsePeriod, s } from '../../sim/index.ts';
import type { Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';

export interface RuleUpdateOptions {
  /** The store that holds the rules, as text for `parseLimitRules`. */
  readonly from: NodeRef<ComponentProtocol>;
  /**
   * The key of the rules in the store.
   * @defaultValue `'limits'`
   */
  readonly key?: string;
  /**
   * The polling interval. Must be positive.
   * @defaultValue `'10s'`
   */
  readonly every?: Duration;
}

const OPTIONS: OptionFields<RuleUpdateOptions> = { from: 'a store node', key: true, every: true };

interface HasRules {
  rules?: string;
  counts: Map<string, unknown>;
}

/** Holds the configuration and a cache of parsed rules. */
export class RuleUpdates<R> {
  private readonly options: RuleUpdateOptions;
  private readonly read: (text: string) => R;
  private readonly every: Micros;
  private readonly known = new Map<string, R>();

  /**
   * `read` parses rules and may throw ConfigError.
   * @throws ConfigError if an option is invalid.
   */
  constructor(options: RuleUpdateOptions, read: (text: string) => R) {
    checkOptions(options, OPTIONS, 'limiter.updates');
    this.options = options;
    this.read = read;
    this.every = parsePeriod(options.every ?? s(10), 'limiter.updates.every');
  }

  /** Returns the parsed rules for a text, or undefined if the initial rules still apply. */
  inForce(text: string | undefined): R | undefined {
    if (text === undefined) return undefined;
    // Gateways can share this object while they run different rules, so each request looks up its own gateway's text.
    const known = this.known.get(text);
    if (known !== undefined) return known;
    const rules = this.read(text);
    this.known.set(text, rules);
    return rules;
  }

  *follow<S extends HasRules>(ctx: Context<S>): Flow {
    const { from, key = 'limits' } = this.options;
    yield* ctx.sleep(1 + ctx.random.int(this.every));
    for (;;) {
      try {
        const { value } = yield* ctx.call(from, 'ask', { op: 'read', key }, { timeout: this.every });
        if (typeof value === 'string' && value !== ctx.state.rules) this.change(value, ctx);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
      }
      yield* ctx.sleep(this.every);
    }
  }

  private change<S extends HasRules>(text: string, ctx: Context<S>): void {
    try {
      this.inForce(text);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      ctx.count('unreadable');
      return;
    }
    ctx.count('changes');
    ctx.note('applies new rules');
    ctx.update((state) => {
      state.rules = text;
      state.counts.clear();
    });
  }
}
