/** Writes experiment results: `table`, `json` and `csv` to stdout or a file, and `html` to a file. */
import { join } from 'node:path';
import { parseReporter } from '../args/parse-reporter.ts';
import { ConfigError } from '../../sim/index.ts';
import { EXPERIMENT_REPORTERS as FORMATS, type OutputArguments } from '../args/experiment-options.ts';
import { writeAtomically } from '../host/files.ts';
import type { Terminal } from '../host/terminal.ts';

type Format = (typeof FORMATS)[number];

export interface OutputTarget {
  readonly format: Format;
  /** The output file. If absent, the output goes to stdout. */
  readonly path?: string;
}

/**
 * Parses `--reporter name[=path]` and `--json`.
 * @throws ConfigError if a reporter is invalid.
 */
export function outputTargetsOf({ reporter, json, out }: OutputArguments, pageName: string): readonly OutputTarget[] {
  const chosen = [...(reporter ?? (json ? [] : ['table'])), ...(json ? ['json'] : [])].map((word): OutputTarget => {
    const { name: format, path } = parseReporter(word, FORMATS);
    if (path !== undefined) return { format, path };
    return format === 'html' ? { format, path: join(out, `${pageName}.html`) } : { format };
  });
  const onStdout = chosen.filter(({ path }) => path === undefined).map(({ format }) => format);
  if (onStdout.length > 1)
    throw new ConfigError('--reporter', onStdout, 'at most one reporter on stdout; give the others a path');
  return chosen;
}

/** Renders and writes only the requested formats. */
export function deliver(
  outlets: readonly OutputTarget[],
  documents: Readonly<Record<Format, () => string>>,
  terminal: Terminal,
): void {
  for (const { format, path } of outlets) {
    const text = documents[format]();
    if (path === undefined) terminal.out(text.trimEnd());
    else {
      writeAtomically(path, text.endsWith('\n') ? text : `${text}\n`);
      terminal.err(`${format} ${path}`);
    }
  }
}

/** Serialises a result. JSON has no infinities, so unknown values become null. */
export const experimentJson = (kind: string, value: object): string =>
  JSON.stringify({ schemaVersion: 1, kind, ...value }, null, 2);
