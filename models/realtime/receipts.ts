/**
 * What a device tells of the messages that it has heard: that they were delivered, or read.
 *
 * A receipt says "up to here" (as Matrix's receipts do): of messages that have receipts for the same key only the last one's is sent, and a device that has
 * restarted sends that again. So none is missed for good, however many are lost.
 */
import { checkOptions, compile, ms, checkMethods } from '../../sim/index.ts';
import type { Context, Distribution, Flow, NodeRef, OptionFields, Sampler } from '../../sim/index.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import type { ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { signalWithin } from '../base/wait-for-signal.ts';

export interface ReceiptOptions {
  readonly to: NodeRef<ComponentProtocol>;
  /** The receipt for a message, given its name. */
  readonly of: (message: string) => ComponentRequest;
  /** How long after it was heard: the time until somebody reads it. Default none. */
  readonly after?: Distribution;
}

const OPTIONS: OptionFields<ReceiptOptions> = {
  to: 'the node that is told',
  of: 'a function from the name of a message to what is asked',
  after: true,
};

const DEADLINE = ms(300);
const LONGEST_WAIT = ms(3_600_000);

/** Holds options only. */
export class Receipts {
  private readonly options: ReceiptOptions;
  private readonly after: Sampler | undefined;

  /** Throws ConfigError. */
  constructor(options: ReceiptOptions, where: string) {
    checkOptions(options, OPTIONS, where);
    checkMethods(options, ['of'], where, 'a node, and a function from the name of a message to what is asked');
    this.options = options;
    this.after = options.after === undefined ? undefined : compile(options.after, `${where}.after`);
  }

  /** Whenever the node signals `heard`. */
  *send(ctx: Context<{ readonly heard: readonly string[] }>): Flow {
    const { to, of } = this.options;
    for (let told = 0; ;) {
      while (ctx.state.heard.length === told) yield* signalWithin('heard', LONGEST_WAIT, ctx);
      const heard = ctx.state.heard.slice(told);
      const last = new Map(heard.map((message) => [of(message).key, message]));
      told += heard.length;
      // What comes meanwhile is for the next time.
      if (this.after !== undefined) yield* ctx.sleep(this.after.sample(ctx.random));
      for (const message of last.values()) yield* retryUntilResponse(ctx, to, 'ask', of(message), DEADLINE);
    }
  }
}
