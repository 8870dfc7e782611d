/** The files of a disk or of its page cache, and the writes that change them. */
import type { Micros } from '../../base/time.ts';

type Condition = 'intact' | 'torn' | 'corrupt';

export interface Stored {
  readonly value: unknown;
  readonly condition: Condition;
}

export interface File {
  record: Stored | undefined;
  entries: Stored[];
}

export type Write = { readonly file: string; readonly at: Micros; readonly serial: number } & (
  | { readonly op: 'write' | 'append' | 'journal'; readonly value: unknown }
  | { readonly op: 'truncate'; readonly length: number }
  | { readonly op: 'remove' }
);

const fileOf = (files: Map<string, File>, name: string): File => {
  let file = files.get(name);
  if (file === undefined) files.set(name, (file = { record: undefined, entries: [] }));
  return file;
};

export const applyWrite = (files: Map<string, File>, write: Write, condition: Condition): void => {
  if (write.op === 'remove') files.delete(write.file);
  else if (write.op === 'truncate')
    fileOf(files, write.file).entries.length = Math.min(write.length, fileOf(files, write.file).entries.length);
  else if (write.op === 'write') fileOf(files, write.file).record = { value: write.value, condition };
  else fileOf(files, write.file).entries.push({ value: write.value, condition });
};

export const copyFiles = (files: Map<string, File>): Map<string, File> =>
  new Map([...files].map(([name, file]) => [name, { record: file.record, entries: file.entries.slice() }]));

const isSame = (a: Stored | undefined, b: Stored | undefined): boolean =>
  Object.is(a?.value, b?.value) && a?.condition === b?.condition;

/** Returns the names of the files that differ. Values are compared by identity, and a missing file equals an empty one. */
export function differingFiles(left: ReadonlyMap<string, File>, right: ReadonlyMap<string, File>): string[] {
  const empty: File = { record: undefined, entries: [] };
  return [...new Set([...left.keys(), ...right.keys()])].filter((name) => {
    const a = left.get(name) ?? empty;
    const b = right.get(name) ?? empty;
    if (!isSame(a.record, b.record) || a.entries.length !== b.entries.length) return true;
    return a.entries.some((entry, i) => !isSame(entry, b.entries[i]));
  });
}
