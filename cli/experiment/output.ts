/** Writes experiment results: `table`, `json` and `csv` to stdout or a file, and `html` to a file. */
import { join } from 'node:path';
import { parseReporter } from '../args/parse-reporter.ts';
import { ConfigError } from '../../sim/index.ts';
import { EXPERIMENT_REPORTERS as FORMATS, type OutputArguments } from '../args/experiment-options.ts';
import { writeAtomically } from '../../harness/host/files.ts';
import type { Terminal } from '../host/terminal.ts';
import { printable } from '../../explain/base/printable.ts';
import type { Outline } from '../../reports/model/report.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { exitCodeFor, type ExitCode } from '../host/exit-codes.ts';
import { acceptanceSection, warningText } from '../../reports/model/warning-sections.ts';
import { sectionBody } from '../../reports/print/terminal.ts';
import { PLAIN } from '../../reports/base/paint.ts';
import { verdictLines } from '../../reports/experiment/warning-paragraphs.ts';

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

interface ExperimentResult extends Readonly<Record<Exclude<Format, 'json'>, () => string>> {
  /** The `kind` and the other fields of the JSON document. */
  readonly kind: string;
  readonly data: object;
  readonly report: Outline;
  /** The warnings that the terminal already shows. */
  readonly shown?: readonly Warning[];
  /** The scenario to name in the entries that would accept a warning. */
  readonly scenario?: string;
}

/** Writes the requested formats, prints the warnings, and returns the exit code of the report's status. */
export function deliver(outlets: readonly OutputTarget[], result: ExperimentResult, terminal: Terminal): ExitCode {
  const { kind, data, report, shown = [], scenario = '' } = result;
  for (const { format, path } of outlets) {
    const text = format === 'json' ? experimentJson(kind, { ...data, report }) : result[format]();
    if (path === undefined) terminal.out(text.trimEnd());
    else {
      writeAtomically(path, text.endsWith('\n') ? text : `${text}\n`);
      terminal.err(`${format} ${path}`);
    }
  }
  for (const line of verdictLines(report)) terminal.err(printable(line));
  for (const one of report.warnings) if (!shown.includes(one)) terminal.err(printable(`warning: ${warningText(one)}`));
  for (const line of sectionBody(acceptanceSection(report, scenario), PLAIN)) terminal.err(line);
  return exitCodeFor(report.status);
}

/** Serialises a result. JSON has no infinities, so unknown values become null. */
export const experimentJson = (kind: string, value: object): string =>
  JSON.stringify({ schemaVersion: 1, kind, ...value }, null, 2);
