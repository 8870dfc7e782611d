/**
 * Delivery and read receipts that a device sends for the messages it has received.
 *
 * Receipts are cumulative, as in Matrix. Among messages whose receipts have the same key, only the latest one's is
 * sent, and a restarted device sends it again. A lost receipt is therefore always made up for later.
 */
import { checkOptions, compile, ms, checkMethods } from '../../sim/index.ts';
import type { Context, Distribution, Flow, NodeRef, OptionFields, Sampler } from '../../sim/index.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import type { ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { signalWithin } from '../base/wait-for-signal.ts';

export interface ReceiptOptions {
  /** The node that receives the receipts. */
  readonly to: NodeRef<ComponentProtocol>;
  /** Returns the receipt request for a message, given its ID. */
  readonly of: (message: string) => ComponentRequest;
  /**
   * The delay between receiving a message and sending its receipt, such as the time until the user reads it.
   * @defaultValue None.
   */
  readonly after?: Distribution;
}

const OPTIONS: OptionFields<ReceiptOptions> = {
  to: 'the node that receives the receipts',
  of: 'a function from a message ID to a request',
  after: true,
};

const DEADLINE = ms(300);
const LONGEST_WAIT = ms(3_600_000);

/** Sends one kind of receipt. It holds only configuration and no mutable state. */
export class Receipts {
  private readonly options: ReceiptOptions;
  private readonly after: Sampler | undefined;

  /** @throws ConfigError if an option is invalid. */
  constructor(options: ReceiptOptions, where: string) {
    checkOptions(options, OPTIONS, where);
    checkMethods(options, ['of'], where, 'a node, and a function from a message ID to a request');
    this.options = options;
    this.after = options.after === undefined ? undefined : compile(options.after, `${where}.after`);
  }

  /** Sends receipts each time the node signals `heard`. */
  *send(ctx: Context<{ readonly heard: readonly string[] }>): Flow {
    const { to, of } = this.options;
    for (let reported = 0; ;) {
      while (ctx.state.heard.length === reported) yield* signalWithin('heard', LONGEST_WAIT, ctx);
      const heard = ctx.state.heard.slice(reported);
      const last = new Map(heard.map((message) => [of(message).key, message]));
      reported += heard.length;
      // Messages that arrive during this delay go into the next batch.
      if (this.after !== undefined) yield* ctx.sleep(this.after.sample(ctx.random));
      for (const message of last.values()) yield* retryUntilResponse(ctx, to, 'ask', of(message), DEADLINE);
    }
  }
}
