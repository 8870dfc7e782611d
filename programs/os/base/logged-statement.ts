/** The statements that the databases of a run with sessions have run. */
import type { Micros } from '../../../sim/index.ts';

/** A value of a statement, with the column that it is stored in or compared with. */
export interface ColumnValue {
  /** The tables that may have the column. */
  readonly tables: readonly string[];
  readonly column: string;
  readonly value: string;
  /** Whether the statement selects the rows that have this value. */
  readonly isCondition: boolean;
}

export interface LoggedStatement {
  /** The true time at which it completed. */
  readonly at: Micros;
  readonly sql: string;
  /** Returns the SQL with its parameters. */
  readonly text: () => string;
  readonly columnValues: () => readonly ColumnValue[];
  /** Its writes, such as `INSERT INTO users`. */
  readonly changes: readonly string[];
  readonly hasRows: boolean;
  /** Whether it failed because of an invalid value or a constraint. */
  readonly hasBadData: boolean;
  /** A write stays `uncommitted` if it is rolled back, and `committing` if the server crashes before its disk has it. */
  state: 'failed' | 'uncommitted' | 'committing' | 'committed';
}

/** By run. */
export const statementLogs: WeakMap<object, LoggedStatement[]> = new WeakMap();
