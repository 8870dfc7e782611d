/** Finds the file of known findings and accepted warnings. */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { KNOWN_FILE } from '../../reports/model/warning-sections.ts';
import { findUp } from '../host/find-up.ts';

const NAMES = [KNOWN_FILE, KNOWN_FILE.replace(/yaml$/, 'yml')];

/** Returns the path of the nearest file at or above a scenario's folder, or else the working directory. */
export function findKnownFile(file: string | undefined): string | undefined {
  const folder = findUp(dirname(resolve(file ?? KNOWN_FILE)), NAMES) ?? findUp(process.cwd(), NAMES);
  return folder && relative('.', NAMES.map((name) => join(folder, name)).find(existsSync) as string);
}
