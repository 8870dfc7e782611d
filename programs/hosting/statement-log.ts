/** Shows the statements that databases have run to the default checks of sessions. Other runs keep no such log. */
import { sessionLogsOf } from '../clients/sessions/exchange.ts';
import type { Micros } from '../../sim/index.ts';

export interface LoggedStatement {
  /** The true time at which it completed. */
  readonly at: Micros;
  readonly sql: string;
  /** Returns the SQL with its parameters. */
  readonly text: () => string;
  /** Its writes, such as `INSERT INTO users`. */
  readonly changes: readonly string[];
  readonly hasRows: boolean;
  /** Whether it failed because of an invalid value or a constraint. */
  readonly hasBadData: boolean;
  /** A write stays `uncommitted` if it is rolled back, and `committing` if the server crashes before its disk has it. */
  state: 'failed' | 'uncommitted' | 'committing' | 'committed';
}

const logs = new WeakMap<object, LoggedStatement[]>();

export function statementLogOf(world: object): LoggedStatement[] | undefined {
  if (!logs.has(world) && sessionLogsOf(world).length > 0) logs.set(world, []);
  return logs.get(world);
}
