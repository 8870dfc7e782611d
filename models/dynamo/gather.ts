/**
 * Sends requests to several nodes in parallel and continues once enough have responded. The remaining calls continue in
 * the background, because their outcomes still matter for follow-up work such as read repair.
 */
import { CallError, reject, type Flow, type Micros } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import type { DynamoContext } from './dynamo-state.ts';

export interface Answer<T> {
  readonly from: string;
  readonly reply: T;
}

export interface Ask<T> {
  readonly node: string;
  readonly flow: Flow<T>;
  /** If positive, the node is asked only after this delay, or when the others cannot be enough. */
  readonly after?: Micros;
}

/**
 * The number of responses needed, or a predicate on the nodes that have responded. The predicate must stay true when
 * nodes are added.
 */
export type Enough = number | ((nodes: readonly string[]) => boolean);

interface Tally<T> {
  readonly answers: Answer<T>[];
  /** The nodes that have neither responded nor failed. */
  readonly open: string[];
}

/**
 * Waits for enough responses and returns all that have arrived. Fails with the indefinite code `no-quorum` if a quorum
 * becomes impossible or `timeout` elapses. `settled` runs once every node has responded or failed.
 */
export function* gather<T>(
  asks: readonly Ask<T>[],
  needed: Enough,
  timeout: Micros,
  ctx: DynamoContext,
  settled?: (answers: readonly Answer<T>[]) => Flow,
): Flow<readonly Answer<T>[]> {
  if (isEnough(needed, []) && asks.length === 0) return [];
  const first = asks.filter(({ after = 0 }) => after === 0);
  const reserve = asks.filter((ask) => !first.includes(ask)).sort((a, b) => Number(a.after) - Number(b.after) || 0);
  const tally: Tally<T> = { answers: [], open: first.map(({ node }) => node) };
  const signal = `request ${ctx.update((state) => ++state.requests)}`;
  for (const ask of first) ctx.spawn(part(ask, tally, signal, ctx, settled));
  const began = ctx.clock.monotonic;
  for (;;) {
    const answered = tally.answers.map(({ from }) => from);
    if (isEnough(needed, answered)) break;
    const elapsed = ctx.clock.monotonic - began;
    const isPossible = isEnough(needed, [...answered, ...tally.open]);
    if ((!isPossible && reserve.length === 0) || elapsed >= timeout)
      throw reject('no-quorum', `only ${answered.length} of ${asks.length} nodes responded`, undefined, false);
    const due = Math.min(timeout, reserve[0]?.after ?? Infinity);
    if (isPossible && elapsed < due) {
      yield* signalWithin(signal, due - elapsed, ctx);
      continue;
    }
    const next = reserve.shift() as Ask<T>;
    ctx.count('speculative retries');
    tally.open.push(next.node);
    ctx.spawn(part(next, tally, signal, ctx, settled));
  }
  return tally.answers.slice();
}

const isEnough = (needed: Enough, nodes: readonly string[]): boolean =>
  typeof needed === 'number' ? nodes.length >= needed : needed(nodes);

function* part<T>(
  { node, flow }: Ask<T>,
  tally: Tally<T>,
  signal: string,
  ctx: DynamoContext,
  settled: ((answers: readonly Answer<T>[]) => Flow) | undefined,
): Flow {
  try {
    const reply: T = yield* flow;
    tally.answers.push({ from: node, reply });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
  tally.open.splice(tally.open.indexOf(node), 1);
  ctx.signal(signal);
  if (tally.open.length === 0 && settled !== undefined) yield* settled(tally.answers);
}
