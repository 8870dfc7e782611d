/**
 * Vertical partitioning. A record's columns are divided into groups, each in its own store, so that columns that are
 * read together are stored together and large or sensitive columns are kept apart. A query reads only the groups that
 * contain its columns.
 */
import { ConfigError, byName } from '../../sim/index.ts';

/** A record, keyed by column name. */
export type Row = Readonly<Record<string, unknown>>;

/** A division of a table's columns into groups. */
export interface VerticalPartition {
  readonly groups: readonly string[];
  /**
   * Returns the group that contains a column.
   * @throws ConfigError if the column is unknown.
   */
  groupOf(column: string): string;
  /** Returns the distinct groups that a query for these columns must read. */
  groupsOf(columns: readonly string[]): readonly string[];
  /** Splits a record into one part per group. Groups with none of its columns are omitted. */
  divide(row: Row): Readonly<Record<string, Row>>;
  /**
   * Reassembles a record from its parts.
   * @throws ConfigError if a part has a column of another group.
   */
  join(parts: Readonly<Record<string, Row>>): Row;
}

/**
 * Creates a vertical partitioning of a table. `columns` maps each group's name to its columns.
 * @throws ConfigError if a column is in two groups or a group is empty.
 */
export function verticalPartition(columns: Readonly<Record<string, readonly string[]>>): VerticalPartition {
  const groups = Object.keys(columns);
  const groupBy = new Map<string, string>();
  for (const [group, own] of Object.entries(columns)) {
    if (own.length === 0) throw new ConfigError(`verticalPartition.${group}`, own, 'at least one column');
    for (const column of own) {
      const other = groupBy.get(column);
      if (other !== undefined)
        throw new ConfigError(`verticalPartition.${group}`, column, `a column that is not in ${other}`);
      groupBy.set(column, group);
    }
  }
  if (groups.length === 0) throw new ConfigError('verticalPartition', columns, 'at least one group');
  const groupOf = (column: string): string => {
    const group = groupBy.get(column);
    if (group === undefined) throw new ConfigError('verticalPartition: column', column, [...groupBy.keys()].join(', '));
    return group;
  };
  return {
    groups,
    groupOf,
    groupsOf: (asked) => [...new Set(asked.map(groupOf))],
    divide(row) {
      const parts: Record<string, Record<string, unknown>> = byName();
      for (const [column, value] of Object.entries(row)) (parts[groupOf(column)] ??= byName())[column] = value;
      return parts;
    },
    join(parts) {
      const row: Record<string, unknown> = byName();
      for (const [group, part] of Object.entries(parts)) {
        for (const [column, value] of Object.entries(part)) {
          if (groupOf(column) !== group)
            throw new ConfigError(`verticalPartition: part ${group}`, column, `columns of ${group}`);
          row[column] = value;
        }
      }
      return row;
    },
  };
}
