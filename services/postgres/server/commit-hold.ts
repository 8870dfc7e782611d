/**
 * Separates a statement from its implicit commit, for the gate. In the extended protocol a backend commits at Sync, so
 * the Sync is withheld. A simple query is translated to that protocol, and its response is translated back.
 */
import { FLUSH, int16, int32, message, messagesOf, SYNC, typeOf } from '../engine/wire.ts';
import { statementsOf } from '../sql/statements.ts';
import type { Batch } from './pipeline.ts';

const HOLDABLE = /^(\(|select|with|values|insert|update|delete|merge|truncate|call|do|execute)$/;
const COMMIT: Batch = { input: SYNC, awaited: 'ready', query: undefined, kind: 'prepare', flushes: true };

const extended = (sql: string): Buffer[] => [
  message('P', '', sql, int16(0)),
  message('B', '', '', int16(0), int16(0), int16(0)),
  message('D', 'P'),
  message('E', '', int32(0)),
];

function isHoldable({ kind, query }: Batch): boolean {
  const [statement, ...others] = statementsOf(query?.rewritten.sql ?? '');
  if (statement === undefined || others.length > 0 || !HOLDABLE.test(statement.words[0] as string)) return false;
  // A parameter in a simple query must cause the usual error.
  return kind === 'execute' || (kind === 'simple' && statement.tokens.every((token) => token.kind !== 'parameter'));
}

export class CommitHold {
  /** The ordinals of the session's statements whose commits have to wait. */
  readonly requested: Set<number> = new Set();
  #current: { readonly ordinal: number; readonly isTranslated: boolean; commit: Batch | undefined } | undefined;

  /** Whether the current statement may not commit yet. */
  get isHeld(): boolean {
    return this.#current !== undefined && this.requested.has(this.#current.ordinal);
  }

  /** Takes each batch of the client, and returns the part to run at once. */
  begin(batch: Batch, ordinal: number, isInTransaction: boolean): Batch {
    this.#current = undefined;
    if (isInTransaction || !this.requested.has(ordinal) || !isHoldable(batch)) return batch;
    const isTranslated = batch.kind === 'simple';
    const commits = batch.awaited === 'ready';
    const messages = messagesOf(batch.input).slice(0, -1);
    if (isTranslated && messages.length > 0) return batch;
    if (isTranslated) messages.push(...extended(batch.query?.rewritten.sql as string));
    this.#current = { ordinal, isTranslated, commit: commits ? COMMIT : undefined };
    return { ...batch, input: Buffer.concat([...messages, FLUSH]), awaited: messages.length };
  }

  /** Returns the withheld part once. */
  takeCommit(): Batch | undefined {
    const commit = this.#current?.commit;
    if (this.#current !== undefined) this.#current.commit = undefined;
    return commit;
  }

  /** Whether a message stems from the translation. A simple query whose commit fails also loses its CommandComplete. */
  hides(type: string, output: Buffer[]): boolean {
    if (this.#current?.isTranslated !== true) return false;
    const completion = type === 'E' ? output.findLastIndex((one) => typeOf(one) === 'C') : -1;
    if (completion >= 0 && this.#current.commit === undefined) output.splice(completion, 1);
    return '12n'.includes(type);
  }
}
