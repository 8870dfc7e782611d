/**
 * Selects and runs reporters. `list`, `json`, `junit` and `github` write to stdout or a file, and `html` writes to a
 * folder.
 */
import { Chalk } from 'chalk';
import { printable } from '../../explain/base/printable.ts';
import { runOutline } from '../../reports/model/run-outline.ts';
import { warningText } from '../../reports/model/warning-sections.ts';
import type { OutputArguments } from '../args/experiment-options.ts';
import { parseReporter } from '../args/parse-reporter.ts';
import { ConfigError } from '../../sim/index.ts';
// Imported directly, because the reports entry point would make every run load the HTML code.
import { isBroken, type ReportEntry } from '../../reports/model/entry.ts';
import { githubReport } from '../../reports/formats/github.ts';
import { jsonReportParts } from '../../reports/formats/json.ts';
import { junitReport } from '../../reports/formats/junit.ts';
import { entryText, summaryText, textReport, type Paint } from '../../reports/formats/text.ts';
import { remedyLines } from '../../reports/summary/remedy-text.ts';
import type { Remedies } from '../../sim/internal.ts';
import { REPORTERS } from '../args/run-options.ts';
import { writeAtomically } from '../../harness/host/files.ts';
import type { Terminal } from '../host/terminal.ts';

export type ReporterName = (typeof REPORTERS)[number];

export interface Reporter {
  readonly name: ReporterName;
  /** The output file, or the folder of the html reporter. If absent, the output goes to stdout. */
  readonly path?: string;
  /**
   * Whether the list reporter prints the summary of each run.
   * @defaultValue Only if there is one run.
   */
  readonly summary?: boolean;
}

export interface ReporterArguments extends OutputArguments {
  readonly summary?: boolean | undefined;
}

/**
 * Parses `--reporter name[=path]`.
 * @throws ConfigError if a name is unknown.
 */
export function chosenReporters(args: ReporterArguments, underGithub: boolean): readonly Reporter[] {
  const words = args.reporter ?? (args.json ? [] : ['list']);
  const chosen = words.map((word): Reporter => {
    const reporter = parseReporter(word, REPORTERS);
    return reporter.name === 'list' && args.summary !== undefined ? { ...reporter, summary: args.summary } : reporter;
  });
  if (args.json) chosen.push({ name: 'json' });
  if (underGithub && !chosen.some(({ name }) => name === 'github' || name === 'silent'))
    chosen.push({ name: 'github' });
  const onStdout = chosen.filter(({ name, path }) => path === undefined && (name === 'json' || name === 'junit'));
  if (onStdout.length > 1)
    throw new ConfigError(
      '--reporter',
      onStdout.map(({ name }) => name),
      'at most one of json and junit on stdout; give the others a path',
    );
  return chosen;
}

export const folderOf = (reporters: readonly Reporter[], out: string): string | undefined => {
  const html = reporters.find(({ name }) => name === 'html');
  return html === undefined ? undefined : (html.path ?? out);
};

export function paintFor(colour = false): Paint {
  const { green, red, yellow, dim, bold } = new Chalk({ level: colour ? 1 : 0 });
  return { good: green, bad: red, warn: yellow, dim, strong: bold };
}

/** Returns whether stdout carries JSON or XML, in which case human-readable lines go to stderr. */
export const documentOnStdout = (reporters: readonly Reporter[]): boolean =>
  reporters.some(({ name, path }) => path === undefined && (name === 'json' || name === 'junit'));

/** The number of warnings to print for a single run, and for each of several runs. */
const MAX_WARNINGS = { single: 10, many: 2 };

/** Reports a finished run, out of `runs` in total: its list lines, and its warnings on stderr. */
export function reportEntry(entry: ReportEntry, reporters: readonly Reporter[], terminal: Terminal, runs = 1): void {
  const list = reporters.find(({ name }) => name === 'list');
  if (list !== undefined && list.path === undefined) {
    const summary = list.summary ?? runs === 1;
    if (documentOnStdout(reporters))
      terminal.err(entryText(entry, { paint: paintFor(terminal.errColour), width: terminal.errWidth, summary }));
    else terminal.out(entryText(entry, { paint: paintFor(terminal.colour), width: terminal.width, summary }));
  }
  if (isBroken(entry)) return;
  const { result } = entry;
  const usual = runs === 1 ? MAX_WARNINGS.single + (result.routeWarnings?.length ?? 0) : MAX_WARNINGS.many;
  const limit = usual + (result.actorWarnings?.length ?? 0);
  const lines = runOutline(entry).warnings.map(warningText);
  if (lines.length > limit + 1)
    lines.splice(limit, Infinity, `${lines.length - limit} more warnings are listed by --json`);
  if (entry.divergence !== undefined && list === undefined)
    lines.push(`the scenario is not deterministic: ${entry.divergence}`);
  if (entry.reportError !== undefined) lines.push(`the HTML report was not written: ${entry.reportError}`);
  for (const line of lines) terminal.err(printable(`warning: ${runs === 1 ? '' : `${result.scenario}: `}${line}`));
}

/** Prints the result of `--remedies` where the lines of the runs go. JSON has it in the entry. */
export function reportRemedies(remedies: Remedies, reporters: readonly Reporter[], terminal: Terminal): void {
  const isListed = reporters.some(({ name, path }) => name === 'list' && path === undefined);
  if (isListed && !documentOnStdout(reporters))
    terminal.out(`${remedyLines(remedies, paintFor(terminal.colour), terminal.width).join('\n')}\n`);
  else if (!reporters.some(({ name, path }) => name === 'json' && path === undefined))
    terminal.err(remedyLines(remedies, paintFor(terminal.errColour), terminal.errWidth).join('\n'));
}

/** Writes the final summary and the reports that cover all runs. */
export function reportAll(
  entries: readonly ReportEntry[],
  reporters: readonly Reporter[],
  terminal: Terminal,
  write = writeAtomically,
): void {
  for (const { name, path, summary = entries.length === 1 } of reporters) {
    if (name === 'json') {
      deliverJson([...jsonReportParts(entries)], path, terminal, write);
      continue;
    }
    const text = documentFor(name, entries, summary && path !== undefined);
    if (name === 'list' && path === undefined) {
      if (documentOnStdout(reporters)) terminal.err(summaryText(entries, { paint: paintFor(terminal.errColour) }));
      else terminal.out(summaryText(entries, { paint: paintFor(terminal.colour) }));
    } else if (text === undefined) continue;
    else if (path !== undefined) write(path, `${text}\n`);
    else if (text === '') continue;
    // GitHub reads workflow commands from either stream.
    else if (name === 'github' && documentOnStdout(reporters)) terminal.err(text);
    else terminal.out(text);
  }
}

/** Writes the JSON in a single call if it fits, so that a line-based consumer receives it whole. */
function deliverJson(
  parts: readonly string[],
  path: string | undefined,
  { out, part }: Terminal,
  write: typeof writeAtomically,
): void {
  if (path !== undefined) write(path, [...parts, '\n']);
  else if (parts.length === 1 || part === undefined) out(parts.join(''));
  else for (const one of [...parts, '\n']) part(one);
}

function documentFor(
  name: Exclude<ReporterName, 'json'>,
  entries: readonly ReportEntry[],
  summary: boolean,
): string | undefined {
  switch (name) {
    case 'junit':
      return junitReport(entries);
    case 'github':
      return githubReport(entries);
    case 'list':
      return textReport(entries, { summary, nameWidth: 0 });
    case 'html':
    case 'silent':
      return undefined;
  }
}
