/**
 * The result table of a stream. The results of a checkpoint become visible once all workers have delivered them, so a
 * reader always sees a consistent cut through all sources.
 *
 * The sink adds each result and subtracts the one that it retracts, like a ledger. A duplicate result therefore counts
 * twice, unless the sink recognises its batch number.
 */
import { checkOptions, copyOf, defineModel, wholeNumber, type Actor, type OptionFields } from '../../sim/internal.ts';
import { Journal, type JournalledState } from '../storage/journal.ts';
import type { WindowOutput } from './keyed-windows.ts';
import type { WindowDelivery, MissedEvent, ResultSinkProtocol } from './stream-protocol.ts';
import type { WindowResult } from './window-results.ts';
import { formatEntry } from '../base/sentences.ts';

export interface ResultSinkOptions {
  /**
   * The number of workers that deliver to this sink. At least 1.
   * @defaultValue `1`
   */
  readonly workers?: number;
}

const OPTIONS: OptionFields<ResultSinkOptions> = { workers: true };

/** The current result of one window in the sink. */
export interface ResultRow extends WindowResult {
  value: number;
  /** The number of results that currently count for this window. More than one indicates a duplicate. */
  answers: number;
}

export interface ResultSinkState extends JournalledState {
  rows: Map<string, ResultRow>;
  missed: MissedEvent[];
  /** The last checkpoint that the table includes. */
  checkpoint: number;
  /** The deliveries of checkpoints that some workers have not delivered yet. */
  held: Map<number, WindowDelivery[]>;
  /** The last batch number from each worker, or from each of its incarnations. */
  had: Map<string, number>;
}

/**
 * Creates a transactional sink that stores window results and commits them per checkpoint.
 *
 * Counter: `deliveries`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function resultSink(options: ResultSinkOptions = {}): Actor<ResultSinkState, ResultSinkProtocol> {
  checkOptions(options, OPTIONS, 'resultSink');
  const workers = wholeNumber(options.workers ?? 1, 'resultSink.workers');
  const journal = new Journal<ResultSinkState, WindowDelivery>('deliveries', empty, (state, delivery) =>
    note(state, delivery, workers),
  );
  return defineModel<ResultSinkState, ResultSinkProtocol>({
    role: 'sink',
    vocabulary: { messages: { deliver: 'batch of results' } },
    init: journal.initial,
    recover: journal.recover,
    flows: {
      *deliver(delivery, ctx) {
        yield* journal.perform(ctx, ({ had }) => {
          if ((had.get(lifeOf(delivery)) ?? 0) >= delivery.batch) return undefined;
          ctx.count('deliveries');
          if (ctx.narrator)
            for (const { key, value, end } of delivery.answers)
              ctx.narrator.say(`records ${formatEntry(key, value)} for the window that ends at ${end / 1_000_000} s`);
          return copyOf(delivery);
        });
      },
    },
  });
}

const empty = (): ResultSinkState => ({
  broken: false,
  rows: new Map(),
  missed: [],
  checkpoint: 0,
  held: new Map(),
  had: new Map(),
});

const lifeOf = ({ worker, life = '' }: WindowDelivery): string => `${worker} ${life}`;

function note(state: ResultSinkState, delivery: WindowDelivery, workers: number): void {
  const { batch, life } = delivery;
  state.had.set(lifeOf(delivery), batch);
  if (life !== undefined) return enter(state, delivery);
  const all = [...(state.held.get(batch) ?? []), delivery];
  state.held.set(batch, all);
  if (all.length < workers) return;
  state.held.delete(batch);
  state.checkpoint = batch;
  for (const one of all) enter(state, one);
}

function enter(state: ResultSinkState, { answers, missed }: WindowDelivery): void {
  for (const answer of answers) count(state.rows, answer);
  state.missed.push(...missed);
}

function count(rows: Map<string, ResultRow>, { key, start, end, value, before }: WindowOutput): void {
  const name = `${key} ${start}–${end}`;
  const row = rows.get(name) ?? { key, start, end, value: 0, answers: 0 };
  row.value += (value ?? 0) - (before ?? 0);
  row.answers += Number(value !== undefined) - Number(before !== undefined);
  if (row.answers === 0) rows.delete(name);
  else rows.set(name, row);
}
