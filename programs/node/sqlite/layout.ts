/**
 * Reads SQLite's private structures where the WebAssembly build does not export the public function. The offsets belong
 * to the version that webassembly.ts requires.
 */
import type { Wasm } from './webassembly.ts';

const CONNECTION = { vfs: 0, flags: 32 };
const STATEMENT = { parameterCount: 16, columnNames: 116, parameterNames: 128, columnCapacity: 146, flags: 152 };
const CELL = { size: 40, count: 12 };
const CONTEXT = { accumulator: 8 };

const DOUBLE_QUOTED_STRINGS = 0x60_00_00_00;
const READ_ONLY = 0x10_00;

export interface Column {
  readonly name: string;
  /** The origin of the value. All four are null for an expression. */
  readonly column: string | null;
  readonly table: string | null;
  readonly database: string | null;
  readonly type: string | null;
}

/** Replaces `sqlite3_vfs_find`. */
export const vfsOf = (wasm: Wasm, connection: number): number => wasm.int(connection + CONNECTION.vfs);

/** Replaces `sqlite3_db_config` with SQLITE_DBCONFIG_DQS_DML and SQLITE_DBCONFIG_DQS_DDL. */
export const allowDoubleQuotedStrings = (wasm: Wasm, connection: number): void =>
  wasm.setInt(connection + CONNECTION.flags, wasm.int(connection + CONNECTION.flags) | DOUBLE_QUOTED_STRINGS);

/** Replaces `sqlite3_stmt_readonly`. */
export const isReadOnly = (wasm: Wasm, statement: number): boolean =>
  (wasm.int(statement + STATEMENT.flags) & READ_ONLY) !== 0;

/** Replaces `sqlite3_bind_parameter_name`. A parameter that is only `?` has no name. */
export function parametersOf(wasm: Wasm, statement: number): readonly (string | null)[] {
  const length = wasm.bytes.readInt16LE(statement + STATEMENT.parameterCount);
  const names = Array.from({ length }, (): string | null => null);
  // The list starts with its capacity and its length in words. Each entry has a position, its own length and a name.
  const list = wasm.int(statement + STATEMENT.parameterNames);
  const end = list === 0 ? 0 : list + 4 * wasm.int(list + 4);
  for (let entry = list + 8; entry < end; entry += 4 * wasm.int(entry + 4))
    names[wasm.int(entry) - 1] = wasm.text(entry + 8);
  return names;
}

/** Replaces `sqlite3_column_decltype` and the functions for the origin of a column. */
export function columnsOf(wasm: Wasm, statement: number): Column[] {
  const cells = wasm.int(statement + STATEMENT.columnNames);
  const capacity = wasm.bytes.readUInt16LE(statement + STATEMENT.columnCapacity);
  return Array.from({ length: wasm.c.column_count(statement) }, (_, i) => {
    const field = (kind: number): string | null =>
      wasm.text(wasm.c.value_text(cells + CELL.size * (i + kind * capacity)));
    return { name: field(0) ?? '', column: field(4), table: field(3), database: field(2), type: field(1) };
  });
}

/** Replaces `sqlite3_aggregate_context`. It identifies the current group and counts its rows so far. */
export function groupOf(wasm: Wasm, context: number): { readonly id: number; readonly rows: number } {
  const id = wasm.int(context + CONTEXT.accumulator);
  return { id, rows: wasm.int(id + CELL.count) };
}
