/** Hides the results of the calls that check for disk space around a statement, and fails those that run alone. */
import type { ServiceHost } from '../../../programs/hosting/host.ts';
import { errorMessage, fieldsOf, typeOf } from '../engine/wire.ts';
import { INVALIDATE_INDEX, needsSpaceAlone, SPACE_FUNCTION } from '../sql/disk-space.ts';
import { statementsOf } from '../sql/statements.ts';
import { isOutOfSpace } from './wal.ts';

/** In the extended protocol, the number of replies to `statementMessages` on each side of its RowDescription. */
const EXTENDED_REPLIES = 4;
/** In a simple query, a DataRow and a CommandComplete follow it. */
const SIMPLE_REPLIES = 2;

const DISK_FULL = {
  S: 'ERROR',
  V: 'ERROR',
  C: '53100',
  M: 'could not extend file: No space left on device',
  H: 'Check free disk space.',
};

export class SpaceFilter {
  #remaining = 0;
  /** Whether the last message said that IF NOT EXISTS has found the relation. */
  #existed = false;
  #cleanUp: string | undefined;

  /** Returns the error that replaces the completion of a statement such as VACUUM FULL. */
  failureOf(one: Buffer, sql: string, host: ServiceHost): Buffer | undefined {
    const type = typeOf(one);
    const existed = this.#existed;
    this.#existed = type === 'N' && fieldsOf(one)['C'] === '42P07';
    if (type !== 'C' || existed) return undefined;
    const [tag] = /^(VACUUM|REINDEX|CLUSTER|CREATE (INDEX|DATABASE))/.exec(one.toString('latin1', 5)) ?? [];
    if (tag === undefined || !isOutOfSpace(host) || !statementsOf(sql).every(needsSpaceAlone)) return undefined;
    if (tag === 'CREATE INDEX') this.#cleanUp = INVALIDATE_INDEX;
    if (tag === 'CREATE DATABASE')
      host.gap('CREATE DATABASE on a full disk is not simulated. Create it before the fault');
    return errorMessage(DISK_FULL);
  }

  /** Returns the SQL, if any, that must run after such an error. */
  takeCleanUp(): string | undefined {
    const sql = this.#cleanUp;
    this.#cleanUp = undefined;
    return sql;
  }

  /** Returns whether to hide a message. It also removes from `output` what the client must not get. */
  hides(one: Buffer, output: Buffer[], isExtended: boolean): boolean {
    const type = typeOf(one);
    if (type === 'T' && one.indexOf(`${SPACE_FUNCTION}\0`) === 7) {
      if (isExtended) output.splice(-EXTENDED_REPLIES);
      this.#remaining = isExtended ? EXTENDED_REPLIES : SIMPLE_REPLIES;
      return true;
    }
    if (this.#remaining === 0 || !'DC3E'.includes(type)) return false;
    this.#remaining = type === 'E' ? 0 : this.#remaining - 1;
    // The statement has failed after all, so its completion and its rows are withdrawn.
    if (type === 'E' && fieldsOf(one)['C'] === '53100')
      output.length = output.slice(0, -1).findLastIndex((earlier) => typeOf(earlier) !== 'D') + 1;
    return type !== 'E';
  }
}
