/** Reads the cases. Each is a folder of `cases/` with a `case.json`, a `scenario.mjs` and its programs. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { oneOf } from '../../sim/base/one-of.ts';

export const CLASSES = ['shallow', 'deep'] as const;
export const HALVES = ['tuning', 'held-out'] as const;

/** The content of a `case.json`. */
export interface BugReport {
  /** The URL of the issue or pull request. */
  readonly report: string;
  readonly summary: string;
  /** A deep bug is a wrong result, a race or a bug that needs two faults. */
  readonly class: (typeof CLASSES)[number];
  readonly half: (typeof HALVES)[number];
  /** The package's name. Both versions are installed under the alias `<package>-<version>`. */
  readonly package: string;
  readonly affected: string;
  readonly fixed: string;
  /** A regular expression. A finding is this bug if `<check>: <message>` matches it. */
  readonly symptom: string;
}

export interface Case extends BugReport {
  readonly name: string;
  readonly folder: string;
}

const CASES = fileURLToPath(new URL('cases', import.meta.url));

export const readCases = (): Case[] =>
  readdirSync(CASES)
    .sort()
    .map((name) => {
      const folder = join(CASES, name);
      const bug = JSON.parse(readFileSync(join(folder, 'case.json'), 'utf8')) as BugReport;
      oneOf(bug.class, CLASSES, `${name}: class`);
      oneOf(bug.half, HALVES, `${name}: half`);
      return { ...bug, name, folder };
    });

/** Selects the named cases, and the cases that are in both a named class and a named half. No names select all. */
export function selectCases(all: readonly Case[], names: readonly string[]): Case[] {
  for (const name of names) oneOf(name, [...CLASSES, ...HALVES, ...all.map((bug) => bug.name)], 'case');
  const classes = CLASSES.filter((one) => names.includes(one));
  const halves = HALVES.filter((one) => names.includes(one));
  const selectsGroups = names.length === 0 || classes.length + halves.length > 0;
  const isInGroup = (bug: Case): boolean =>
    (classes.length === 0 || classes.includes(bug.class)) && (halves.length === 0 || halves.includes(bug.half));
  return all.filter((bug) => names.includes(bug.name) || (selectsGroups && isInGroup(bug)));
}
