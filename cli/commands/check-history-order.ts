/**
 * Verdicts for recorded histories that lack invocations or process ids. A violation must follow from the order that is certain.
 * A model holds only if the history was checked against every kind of order that the model requires. Otherwise it is undecided.
 */
import type { Operation } from '../../sim/history/operation.ts';
import type { RecordedHistory } from '../../sim/history/read/recorded.ts';
import { isSessionModel, type HistoryVerdict } from '../load/history-models.ts';

/** Maps each model that requires real-time order to the strongest model that requires only session order. */
const WITHOUT_REAL_TIME: Readonly<Record<string, string>> = {
  register: 'sequential',
  'strict-serializable': 'strong-session-serializable',
  'strong-snapshot-isolation': 'strong-session-snapshot-isolation',
};

const ORDERLESS_LEVELS = ['read-uncommitted', 'read-committed', 'read-atomic', 'repeatable-read'];

const needsSessions = (model: string): boolean => isSessionModel(model) || model.startsWith('strong-session-');

const needsRealTime = (model: string): boolean =>
  !needsSessions(model) && ![...ORDERLESS_LEVELS, 'snapshot-isolation', 'serializable'].includes(model);

/** Returns the model to infer instead of `model` if the history does not record the order that `model` requires. */
export function strongestDecidable(model: string, { isCompletionsOnly, isAnonymous }: RecordedHistory): string {
  if (isCompletionsOnly !== true) return model;
  if (isAnonymous === true) return model === 'strict-serializable' ? 'serializable' : model;
  return WITHOUT_REAL_TIME[model] ?? model;
}

type Decide = (model: string, operations: readonly Operation[]) => Promise<HistoryVerdict>;

/** Checks a history against a model without assuming an order that the file does not record. */
export async function checkWithKnownOrder(
  history: RecordedHistory,
  model: string,
  decide: Decide,
): Promise<HistoryVerdict> {
  const { operations, relaxed, isCompletionsOnly, isAnonymous } = history;
  // Session models ignore real time, and require that the operations of one client do not overlap.
  const certain = await decide(model, isSessionModel(model) ? operations : (relaxed ?? operations));
  if (certain.status === 'violated') return certain;
  if (isAnonymous === true && needsSessions(model))
    return undecided(certain, `${model} depends on sessions, which are unknown: add a process to every event`);
  if (relaxed === undefined || !needsRealTime(model)) return certain;
  const assumed = await decide(model, operations);
  const isOneClient = operations.every(({ client }) => client === operations[0]?.client);
  if (assumed.status !== 'violated' || isOneClient) return assumed;
  if (model === 'register' && isAnonymous !== true) {
    const sequential = await decide('sequential', operations);
    if (sequential.status === 'violated') return sequential;
  }
  const fix = isCompletionsOnly === true ? 'record the invocations too' : 'add a process to every event';
  return undecided(
    certain,
    `the verdict for ${model} depends on when operations were invoked, which is unknown: ${fix}`,
  );
}

const undecided = ({ steps }: HistoryVerdict, message: string): HistoryVerdict => ({
  status: 'undecided',
  message,
  steps,
});
