/**
 * Follows the tracked settings through transactions and savepoints. An error reverts them at once to their values at the
 * start of the innermost one, but a failed transaction rejects SHOW, so the engine cannot be asked.
 */
import { statementsOf, type Statement } from '../sql/statements.ts';
import type { SettingValues } from './timers.ts';

export class SettingScopes {
  #current: SettingValues = [];
  #committed: SettingValues = [];
  /** Whether no statement has run since the end of the last transaction. */
  #isBetween = true;
  #savepoints: { readonly name: string; readonly values: SettingValues }[] = [];
  #query: { readonly sql: string; completed: number; statements?: Statement[] } = { sql: '', completed: 0 };
  readonly #apply: (values: SettingValues) => void;

  constructor(apply: (values: SettingValues) => void) {
    this.#apply = apply;
  }

  update(values: SettingValues, isWithinStatement = false): void {
    if (isWithinStatement) this.#isBetween = false;
    if (this.#isBetween) this.#committed = values;
    this.#current = values;
    this.#apply(values);
  }

  startQuery(sql: string): void {
    this.#query = { sql, completed: 0 };
  }

  /** Takes the command tag of the query's next statement. */
  complete(tag: string): void {
    const query = this.#query;
    const index = query.completed++;
    this.#isBetween = false;
    if (/^(COMMIT|PREPARE TRANSACTION)/.test(tag)) return this.endTransaction();
    if (!/^(SAVEPOINT|RELEASE|ROLLBACK)/.test(tag)) return;
    const words = (query.statements ??= statementsOf(query.sql))[index]?.words ?? [];
    const name = words.at(-1)?.replaceAll('"', '') ?? '';
    if (words[0] === 'savepoint') return void this.#savepoints.push({ name, values: this.#current });
    const at = this.#savepoints.findLastIndex((one) => one.name === name);
    if (words[0] === 'release') this.#savepoints.splice(at);
    else if (words.includes('to')) this.#savepoints.splice(at + 1);
    else this.endTransaction();
  }

  fail(): void {
    this.update(this.#savepoints.at(-1)?.values ?? this.#committed);
  }

  endTransaction(): void {
    this.#committed = this.#current;
    this.#savepoints = [];
    this.#isBetween = true;
  }
}
