/** `orrery learn`: writes a YAML design from recorded traces, and replays it at the recorded load. */
import { fstatSync, statSync, type Stats } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import type { Design } from '../../design/core/design.ts';
import { uncertainFields } from '../../design/index.ts';
import { parseDesign } from '../../design/parse.ts';
import { learnDesign, type LearnOptions, type LearnResult } from '../../learn/index.ts';
import type { Span } from '../../learn/base/span.ts';
import { fillInto } from '../../learn/into/index.ts';
import type { Prediction } from '../../learn/predict/prediction.ts';
import { recordingText, undeterminedText } from '../../reports/prediction/learned-text.ts';
import { predictionPage } from '../../reports/prediction/prediction-page.ts';
import { predictionCsv, predictionText } from '../../reports/prediction/prediction-text.ts';
import { ConfigError } from '../../sim/index.ts';
import type { LearnArguments } from '../args/learn-options.ts';
import { deliver, outputTargetsOf, type OutputTarget } from '../experiment/output.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { readText, writeAtomically } from '../../harness/host/files.ts';
import type { Terminal } from '../host/terminal.ts';
import { pageStyle } from '../../harness/pages/write-reports.ts';
import { parseLimits, parseSampling } from '../learn/arguments.ts';
import { withProgress } from '../learn/progress.ts';
import { readRecordings } from '../learn/recordings.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { designName } from '../load/yaml-designs.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';
import { parseWallTime } from '../../harness/host/parse-values.ts';
import { execute } from '../run/run-threads.ts';
import { experimentOutline } from '../../reports/experiment/outline.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';

/** The same recording always gives the same replay. */
const SEED = '1';
const REPLICATIONS = 5;

function statOf(file: string | number): Stats | undefined {
  try {
    return typeof file === 'number' ? fstatSync(file) : statSync(file);
  } catch {
    return undefined;
  }
}

function isSameFile(...files: readonly [string, string | number]): boolean {
  const [a, b] = files.map(statOf);
  return a?.isFile() === true && a.ino !== 0 && a.ino === b?.ino && a.dev === b.dev;
}

/** @throws ConfigError if an output would replace an input, or there is nowhere to write it. */
function checkOutputs({ recordings, into, output, replay }: LearnArguments, outlets: readonly OutputTarget[]): void {
  const inputs = [...recordings, ...(into === undefined ? [] : [into])];
  const redirected = inputs.find((path) => isSameFile(path, process.stdout.fd));
  if (redirected !== undefined) {
    const loss = statOf(redirected)?.size === 0 ? ' The shell has already emptied it, so restore it first.' : '';
    throw new Exit(ExitCode.usage, `stdout is redirected to the input ${redirected}.${loss} Use --output instead of >`);
  }
  if (output !== undefined && (output === '' || recordings.some((path) => isSameFile(path, output))))
    throw new ConfigError('--output', output, 'a file for the design that is not one of the recordings');
  for (const { format, path } of outlets) {
    if (path !== undefined && (path === output || inputs.some((input) => isSameFile(input, path))))
      throw new ConfigError('--reporter', path, 'a file that is neither an input nor the design');
    if (!replay && format !== 'json' && (format !== 'table' || path !== undefined))
      throw new ConfigError(
        '--reporter',
        format,
        'json, because the other reports show the replay; remove --no-replay',
      );
    if (format === 'csv' && path === undefined && output === undefined)
      throw new ConfigError('--reporter', format, 'csv=<path> or --output, because the design goes to stdout');
  }
}

/** @throws Exit if the design is invalid. */
function parsed(text: string, name: string): Design {
  const { design, problems } = parseDesign(text, name);
  if (problems.length === 0) return design;
  const lines = problems.map(({ line, path, message }) => `  line ${line}: ${path}: ${message}`);
  throw new Exit(ExitCode.internal, ['the learned design is not valid, so it was not written:', ...lines].join('\n'));
}

/** Returns the path by which a design in the folder `to` finds a file that a design in `from` names. */
function movedPath(path: string, from: string, to: string): string {
  if (isAbsolute(path) || resolve(from) === resolve(to)) return path;
  const moved = pathFrom(to, resolve(from, path));
  return isAbsolute(moved) || moved.startsWith('../') ? moved : `./${moved}`;
}

function learnWithProgress(spans: readonly Span[], options: LearnOptions, { live }: Terminal): LearnResult {
  try {
    return learnDesign(spans, { ...options, onStep: (step) => live?.(`  ${step}`) });
  } finally {
    live?.('');
  }
}

const codedWarnings = (ofRecording: readonly string[], replay: Prediction | undefined): readonly Warning[] => [
  ...ofRecording.map((message) => ({ code: 'recording', subject: '', message })),
  ...(replay?.warnings ?? []).map((one) => ({ ...one, subject: '' })),
];

export async function learnFromRecordings(
  args: LearnArguments,
  argv: readonly string[],
  plain: Terminal,
): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  if (!args.replay && argv.some((word) => /^--timeout(=|$)/.test(word)))
    throw new Exit(ExitCode.usage, '--timeout limits the replay, so it cannot be combined with --no-replay');
  const terminal = withProgress(plain);
  const { recordings, into, output } = args;
  const sampling = args.sampling === undefined ? {} : { sampling: parseSampling(args.sampling) };
  const cores = parseLimits('--cores', args.cores ?? []);
  const threads = parseLimits('--threads', args.threads ?? []);
  const name = designName(output ?? into ?? recordings.find((path) => path !== '-') ?? 'design');
  const outlets = outputTargetsOf(args, `${name}-learn`);
  checkOutputs(args, outlets);
  const existing = into === undefined ? undefined : { path: into, text: readText(into, '--into') };

  const { spans, warnings: unread } = await readRecordings(recordings, terminal.live).finally(() =>
    terminal.live?.(''),
  );
  const source = recordings.map((path) => (path === '-' ? 'stdin' : path)).join(', ');
  const summary = recordingText(spans);
  terminal.err(`read ${summary}`);
  for (const warning of unread) terminal.err(`warning: ${warning}`);
  const learned = learnWithProgress(spans, { source, cores, threads, ...sampling }, terminal);
  const folder = dirname(output ?? into ?? '.');
  const filled =
    existing &&
    fillInto(existing.text, learned.text, existing.path, (path) => movedPath(path, dirname(existing.path), folder));
  const { text } = filled ?? learned;
  const allWarnings = [...learned.warnings, ...(filled?.warnings ?? [])];
  for (const warning of allWarnings) terminal.err(`warning: ${warning}`);
  const design = parsed(text, name);

  // The design is written first, so that it is not lost if the replay is interrupted.
  if (output !== undefined) {
    writeAtomically(output, text);
    terminal.err(`design ${output}`);
  } else if (!outlets.some(({ format, path }) => format === 'json' && path === undefined)) terminal.out(text.trimEnd());
  const uncertain = uncertainFields(design);
  if (uncertain.length > 0) terminal.err(`\n${undeterminedText(uncertain)}`);

  const question = {
    seed: SEED,
    replications: REPLICATIONS,
    isReplay: true,
    hasCurve: outlets.some(({ format }) => format === 'html'),
  };
  const replay = args.replay ? await execute('predict', design, { folder, question, limit }, terminal.live) : undefined;
  if (replay !== undefined) terminal.err(`\n${predictionText(replay, 'replayed')}`);
  const warnings = [...unread, ...allWarnings];
  const notices = codedWarnings(warnings, replay);
  const report = experimentOutline('passed', { notices });
  const command = ['orrery', ...argv].map(quoted).join(' ');
  const head = { title: `learn ${name}`, question: `Learned from ${summary}`, seed: SEED, command, warnings };
  return deliver(
    outlets.filter(({ format, path }) => format !== 'table' || path !== undefined),
    {
      shown: notices,
      table: () => predictionText(replay as Prediction, 'replayed'),
      kind: 'learned',
      data: { spans: spans.length, design: text, warnings, uncertain, replay },
      report,
      csv: () => predictionCsv(replay as Prediction),
      html: () => predictionPage(head, replay as Prediction, 'replayed', pageStyle()),
    },
    terminal,
  );
}
