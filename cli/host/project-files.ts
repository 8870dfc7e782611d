/** Reads the files that a Compose file or a manifest refers to. */
import { readdirSync, readFileSync, statSync, type Stats } from 'node:fs';
import { basename, join } from 'node:path';
import type { Entry, Files } from '../../design/import/index.ts';
import { decodedLeniently } from '../../programs/os/base/text-encoding.ts';
import { unreadable } from '../../harness/host/files.ts';

const MAX_BYTES = 5_000_000;

export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

function entriesOf(folder: string): readonly Entry[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .flatMap((entry) => {
        const { name } = entry;
        if (entry.isDirectory()) return [{ name }];
        return entry.isFile() ? [{ name, bytes: statOf(join(folder, name))?.size ?? 0 }] : [];
      });
  } catch {
    return [];
  }
}

const listed = (folder: string, depth: number): readonly string[] =>
  entriesOf(folder).flatMap(({ name, bytes }) => {
    if (name.startsWith('.') || name === 'node_modules') return [];
    if (bytes !== undefined) return [join(folder, name)];
    return depth > 0 ? listed(join(folder, name), depth - 1) : [];
  });

/** A mount can be a device, a socket or a binary file, which hold no configuration. */
export const PROJECT_FILES: Files = {
  read(path) {
    const stats = statOf(path);
    if (stats?.isFile() !== true) return undefined;
    try {
      if (stats.size > MAX_BYTES) throw new Error(`it is larger than ${MAX_BYTES / 1e6} MB`);
      const text = decodedLeniently(readFileSync(path));
      if (text === undefined) throw new Error('it is not text; save it as UTF-8');
      return text;
    } catch (error) {
      // An absent `.env` is normal, so an unreadable one would silently give every variable its default.
      if (basename(path) === '.env') throw unreadable(path, 'env file', error);
      return undefined;
    }
  },
  list: (folder) => listed(folder, 2),
  entries: entriesOf,
};
