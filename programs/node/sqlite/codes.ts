/** SQLite's result codes and open flags. */

export const OPEN = { readOnly: 1, readWrite: 2, create: 4, exclusive: 0x10, uri: 0x40 } as const;

/** The primary codes in order, each with its description and its extended codes in order. */
const CODES: readonly (readonly [name: string, description: string, extended?: string])[] = [
  ['OK', 'not an error'],
  ['ERROR', 'SQL logic error', 'MISSING_COLLSEQ RETRY SNAPSHOT'],
  ['INTERNAL', 'unknown error'],
  ['PERM', 'access permission denied'],
  ['ABORT', 'query aborted', '- ROLLBACK'],
  ['BUSY', 'database is locked', 'RECOVERY SNAPSHOT TIMEOUT'],
  ['LOCKED', 'database table is locked', 'SHAREDCACHE VTAB'],
  ['NOMEM', 'out of memory'],
  ['READONLY', 'attempt to write a readonly database', 'RECOVERY CANTLOCK ROLLBACK DBMOVED CANTINIT DIRECTORY'],
  ['INTERRUPT', 'interrupted'],
  ['IOERR', 'disk I/O error', 'READ SHORT_READ WRITE FSYNC DIR_FSYNC TRUNCATE FSTAT UNLOCK RDLOCK DELETE'],
  ['CORRUPT', 'database disk image is malformed', 'VTAB SEQUENCE INDEX'],
  ['NOTFOUND', 'unknown operation'],
  ['FULL', 'database or disk is full'],
  ['CANTOPEN', 'unable to open database file', 'NOTEMPDIR ISDIR FULLPATH'],
  ['PROTOCOL', 'locking protocol'],
  ['EMPTY', 'unknown error'],
  ['SCHEMA', 'database schema has changed'],
  ['TOOBIG', 'string or blob too big'],
  [
    'CONSTRAINT',
    'constraint failed',
    'CHECK COMMITHOOK FOREIGNKEY FUNCTION NOTNULL PRIMARYKEY TRIGGER UNIQUE VTAB ROWID PINNED DATATYPE',
  ],
  ['MISMATCH', 'datatype mismatch'],
  ['MISUSE', 'bad parameter or other API misuse'],
  ['NOLFS', 'large file support is disabled'],
  ['AUTH', 'authorization denied'],
  ['FORMAT', 'unknown error'],
  ['RANGE', 'column index out of range'],
  ['NOTADB', 'file is not a database'],
];

export const RESULT = {
  ok: 0,
  busy: 5,
  notFound: 12,
  full: 13,
  cannotOpen: 14,
  misuse: 21,
  range: 25,
  row: 100,
  done: 101,
  read: 266,
  shortRead: 522,
  write: 778,
  sync: 1034,
  truncate: 1546,
  stat: 1802,
  delete: 2570,
} as const;

export const primaryOf = (code: number): number => code & 0xff;

export const primaryCodes = (): Record<string, number> => Object.fromEntries(CODES.map(([name], i) => [name, i]));

export const descriptionOf = (code: number): string => CODES[primaryOf(code)]?.[1] ?? 'unknown error';

/** Returns a name such as SQLITE_CONSTRAINT_UNIQUE. */
export function nameOf(code: number): string {
  const [name = 'UNKNOWN', , extended = ''] = CODES[primaryOf(code)] ?? [];
  const detail = extended.split(' ')[(code >> 8) - 1];
  return detail ? `SQLITE_${name}_${detail}` : `SQLITE_${name}`;
}
