/** Reads repros from files. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigError, type Repro } from '../../sim/index.ts';
import { migrateRepro } from '../../sim/migration/index.ts';
import { validateRepro } from '../../sim/run/replay.ts';
import { parseJson, readText } from '../host/files.ts';

/** An HTML report embeds its repro in a script element with this id. */
const IN_PAGE = /<script[^>]*\bid="orrery-repro"[^>]*>([\s\S]*?)<\/script>/;

/**
 * Reads a repro from a repro file or an HTML report. `isOwn` says that it is not for a bundled scenario.
 * @throws ConfigError if the file contains none.
 */
export function readRepro(path: string, isOwn = false): Repro {
  const text = readText(path, 'repro file');
  const page = IN_PAGE.exec(text);
  if (page === null && /^\s*</.test(text))
    throw new ConfigError('repro file', path, 'a repro file, or an Orrery HTML report that contains one');
  const value = parseJson(page?.[1] ?? text, path, 'repro file');
  if (typeof value === 'object' && value !== null && 'findings' in value)
    throw new ConfigError(
      'repro file',
      path,
      'the repro of one finding, but this is a search file; use a .repro.json file from the same folder',
    );
  return validateRepro(migrateRepro(value, isOwn), path);
}

/** Resolves `last` to the latest repro in the folder `out`. */
export function reproPath(file: string, out: string): string {
  if (file !== 'last') return file;
  const path = join(out, 'last.repro.json');
  if (existsSync(path)) return path;
  throw new ConfigError('repro file', path, 'an existing file; orrery search writes it for a failure');
}
