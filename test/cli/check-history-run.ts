/** Runs `orrery check-history` on files that a test writes. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { main } from '../../cli/main.ts';
import { makeFolder } from '../support/folders.ts';

export interface Answer {
  readonly code: number;
  readonly out: string;
  /** The stderr output, with the folder removed from paths. */
  readonly err: string;
}

/** A temporary folder for one test file's histories. */
export class HistoryFolder {
  readonly path = makeFolder('history');

  /** Writes a file and returns its path. */
  file(name: string, text: string): string {
    const path = join(this.path, name);
    writeFileSync(path, text);
    return path;
  }

  async check(...args: string[]): Promise<Answer> {
    const out: string[] = [];
    const err: string[] = [];
    const terminal = {
      out: (line: string) => void out.push(line),
      err: (line: string) => void err.push(line),
      colour: false,
    };
    const code = await main(['check-history', ...args], terminal);
    return { code, out: out.join('\n'), err: err.join('\n').replaceAll(`${this.path}/`, '') };
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

export interface Evaluation {
  readonly file: string;
  readonly model: string;
  readonly inferred: boolean;
  readonly status: string;
  readonly witness?: { readonly mandatory: number[] };
}

/** Parses the output of `--json`. */
export const evaluationsIn = (text: string): Evaluation[] =>
  (JSON.parse(text) as { histories: Evaluation[] }).histories;

/** A stale read: it misses a write that completed before it started. */
export const STALE: readonly string[] = [
  '{"type":"invoke","client":"a","f":"write","value":1}',
  '{"type":"ok","client":"a","f":"write"}',
  '{"type":"invoke","process":7,"f":"read"}',
  '{"type":"ok","process":7,"f":"read","value":null}',
];
