/**
 * Rules that change while gateways run. Each gateway looks every so often what is stored, at moments of its own: for so long after a change some count by the old rules and others by
 * the new ones. A text that cannot be read changes nothing. Counts begin anew with new rules, and a gateway that restarts has those of its options until it has looked.
 */
import { CallError, checkOptions, ConfigError, parsePeriod, s } from '../../sim/index.ts';
import type { Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';

export interface RuleUpdateOptions {
  /** A store with the text of the rules, as `parseLimitRules` reads it. */
  readonly from: NodeRef<ComponentProtocol>;
  /** Its key there. Default `limits`. */
  readonly key?: string;
  /** Between two looks, above 0. Default 10 s. */
  readonly every?: Duration;
}

const OPTIONS: OptionFields<RuleUpdateOptions> = { from: 'the node of a store', key: true, every: true };

interface HasRules {
  rules?: string;
  counts: Map<string, unknown>;
}

/** Holds options, and what each text came to. */
export class RuleUpdates<R> {
  private readonly options: RuleUpdateOptions;
  private readonly read: (text: string) => R;
  private readonly every: Micros;
  private readonly known = new Map<string, R>();

  /** `read` throws ConfigError. Throws ConfigError. */
  constructor(options: RuleUpdateOptions, read: (text: string) => R) {
    checkOptions(options, OPTIONS, 'limiter.updates');
    this.options = options;
    this.read = read;
    this.every = parsePeriod(options.every ?? s(10), 'limiter.updates.every');
  }

  /** undefined: those that it began with. */
  inForce(text: string | undefined): R | undefined {
    if (text === undefined) return undefined;
    // Gateways of one world may share this, and differ in what they know: each request asks for its own gateway's.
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
        const { value } = yield* ctx.call(from, 'ask', { op: 'read', key }, { deadline: this.every });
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
    ctx.note('counts by new rules');
    ctx.update((state) => {
      state.rules = text;
      state.counts.clear();
    });
  }
}
