/**
 * Measures the time from an order to its first bill. It reads the change feed of the bills, so it adds no transactions
 * to their database.
 */
import { CallError, defineActor, ms, s } from '../../sim/index.ts';
import type { Actor, Context, Flow, Micros, NodeRef } from '../../sim/index.ts';
import type { NoMessages, TransactionalStoreProtocol } from '../../models/index.ts';

interface Stopwatch {
  /** The time at which each row was first seen. */
  readonly seen: Map<string, Micros>;
}

function* follow(bills: NodeRef<TransactionalStoreProtocol>, ctx: Context<Stopwatch>): Flow {
  for (let from = 0; ;) {
    try {
      const { commits } = yield* ctx.call(bills, 'changes', { from, most: 1_000, wait: ms(500) }, { timeout: s(1) });
      from += commits.length;
      ctx.update(({ seen }) => {
        for (const [key] of commits.flatMap(({ rows }) => rows)) if (!seen.has(key)) seen.set(key, ctx.clock.wall);
      });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      yield* ctx.sleep(ms(20));
    }
  }
}

/** Creates the measuring actor. Its metrics exclude orders that are never billed. */
export const billStopwatch = (bills: NodeRef<TransactionalStoreProtocol>): Actor<Stopwatch, NoMessages> =>
  defineActor<Stopwatch, NoMessages>({
    role: 'stopwatch',
    init: () => ({ seen: new Map() }),
    start: (_state, ctx) => void ctx.spawn(follow(bills, ctx)),
    figures(state, { operations }) {
      const times = operations.flatMap(({ input, invokedAt }) => {
        const billedAt = state?.seen.get(`bill/${String(input)}`);
        return billedAt === undefined ? [] : [(billedAt - invokedAt) / ms(1)];
      });
      times.sort((a, b) => a - b);
      const quantile = (share: number): number | undefined => times[Math.ceil(share * times.length) - 1];
      return { 'median ms to the bill': quantile(0.5), 'p99 ms to the bill': quantile(0.99) };
    },
  });
