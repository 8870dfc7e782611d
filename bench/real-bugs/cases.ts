/** Reads the cases. Each is a folder of `cases/` with a `case.json`, a `scenario.mjs` and its programs. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { oneOf } from '../../sim/base/one-of.ts';

export const HALVES = ['tuning', 'held-out'] as const;

/** The content of a `case.json`. */
export interface BugReport {
  /** The URL of the issue or pull request. */
  readonly report: string;
  readonly summary: string;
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
      oneOf(bug.half, HALVES, `${name}: half`);
      return { ...bug, name, folder };
    });
