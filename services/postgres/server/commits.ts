/** Logs the statements of a session, and follows its transactions to see which writes commit. */
import type { ServiceHost } from '../../../programs/hosting/host.ts';
import { statementLogOf } from '../../../programs/hosting/statement-log.ts';
import type { LoggedStatement } from '../../../programs/os/base/logged-statement.ts';
import { fieldsOf, typeOf } from '../engine/wire.ts';
import { columnValuesIn } from '../sql/column-values.ts';
import { changesIn, statementsIn } from '../sql/statement-names.ts';
import { boundSql, queryText } from './report.ts';
import type { Running } from './running.ts';

export class Commits {
  readonly #open: LoggedStatement[] = [];
  readonly #committing: LoggedStatement[] = [];
  /** The number of open writes at each savepoint. */
  readonly #savepoints = new Map<string, number>();
  /** The statements of the running query that have not completed. */
  #rest: string[] | undefined;

  /** Takes note of a message to the client. */
  add(one: Buffer, { query }: Running, host: ServiceHost): void {
    const type = typeOf(one);
    const log = 'CEZ'.includes(type) ? statementLogOf(host.thread.machine.run) : undefined;
    if (log === undefined) return;
    const tag = type === 'E' ? '' : one.toString('latin1', 5);
    if (type === 'Z') return tag === 'I' ? this.#commit() : undefined;
    const sql = query?.sql ?? '';
    this.#rest ??= /^\s*select\b[^;]*;?\s*$/i.test(sql) ? [] : statementsIn(sql);
    const words = this.#rest.shift() ?? '';
    const statement: LoggedStatement = {
      at: host.ctx.trueTime,
      sql,
      text: () => (query === undefined ? '' : queryText(query, true)),
      columnValues: () => (query === undefined ? [] : columnValuesIn(boundSql(query))),
      changes: /^(INSERT|UPDATE|DELETE|MERGE|SELECT)/.test(tag) ? changesIn(words).map(({ name }) => name) : [],
      hasRows: !tag.endsWith(' 0\0'),
      hasBadData: type === 'E' && /^2[23]/.test(fieldsOf(one).C ?? ''),
      state: type === 'E' ? 'failed' : 'uncommitted',
    };
    log.push(statement);
    const savepoint = words.slice(words.lastIndexOf(' '));
    if (type === 'E' || statement.changes.length > 0) this.#open.push(statement);
    else if (tag.startsWith('COMMIT')) this.#commit();
    else if (tag.startsWith('SAVEPOINT')) this.#savepoints.set(savepoint, this.#open.length);
    else if (tag.startsWith('ROLLBACK'))
      this.#open.splice(words.includes(' to ') ? (this.#savepoints.get(savepoint) ?? 0) : 0);
  }

  /** Call it when a query has ended, and its commits are on the disk. */
  finish(): void {
    this.#rest = undefined;
    for (const statement of this.#committing.splice(0)) statement.state = 'committed';
  }

  #commit(): void {
    const statements = this.#open.splice(0);
    this.#savepoints.clear();
    if (statements.some(({ state }) => state === 'failed')) return;
    for (const statement of statements) {
      statement.state = 'committing';
      this.#committing.push(statement);
    }
  }
}
