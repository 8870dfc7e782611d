/** `orrery predict`: answers "what if" for a YAML design, with ranges. */
import { dirname, resolve } from 'node:path';
import { paramsOf } from '../../design/parameters.ts';
import { warningsOf } from '../../design/scenario.ts';
import { predictionCsv, predictionText } from '../../reports/prediction/prediction-text.ts';
import { predictionPage } from '../../reports/prediction/prediction-page.ts';
import { ConfigError } from '../../sim/index.ts';
import type { PredictArguments } from '../args/learn-options.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { requireInteger, seedFrom, parseWallTime } from '../../harness/host/parse-values.ts';
import { deliver, outputTargetsOf } from '../experiment/output.ts';
import { commandText } from '../experiment/plan.ts';
import { commonWarnings } from '../../sim/experiment/run-notes.ts';
import type { ExitCode } from '../host/exit-codes.ts';
import type { Terminal } from '../host/terminal.ts';
import { pageStyle } from '../../harness/pages/write-reports.ts';
import { parseFactor, parseSlower } from '../learn/arguments.ts';
import { withProgress } from '../learn/progress.ts';
import { designFile, readDesign } from '../load/yaml-designs.ts';
import { execute } from '../run/run-threads.ts';
import { experimentOutline } from '../../reports/experiment/outline.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { warning } from '../../sim/base/diagnostics/warning.ts';

/** Fewer runs give no useful interval. */
const REPLICATIONS = { min: 3, max: 1_000 };

function checkedReplications(count: number): number {
  if (requireInteger('--replications', count, REPLICATIONS.min) <= REPLICATIONS.max) return count;
  throw new ConfigError('--replications', count, `an integer of at most ${REPLICATIONS.max}`);
}

export async function predictDesign(
  args: PredictArguments,
  argv: readonly string[],
  plain: Terminal,
): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const terminal = withProgress(plain);
  const load = parseFactor('--load', args.load);
  const slower = parseSlower(args.slower ?? []);
  const params = parseParamArguments(args.param ?? []);
  const replications = args.replications === undefined ? undefined : checkedReplications(args.replications);
  const seed = seedFrom(args.seed);
  const path = designFile(args.design);
  const design = await readDesign(path);
  const outlets = outputTargetsOf(args, `${design.name}-predict`);
  const changes = [
    `${load}× load`,
    ...Object.entries(slower).map(([name, factor]) => `${name} ${factor}× slower`),
    ...(args.param ?? []),
  ].join(', ');
  terminal.err(`seed ${seed} · ${design.name} · ${changes}`);
  const notices = commonWarnings({ params: paramsOf(design), warnings: warningsOf(design) }, [params]);
  const policy = await warningPolicyOf({ file: resolve(path), scenario: design }, {});
  const hasCurve = outlets.some(({ format }) => format === 'html');
  const question = { seed, load, slower, params, replications, hasCurve };
  const prediction = await execute('predict', design, { folder: dirname(path), question, limit }, terminal.live);
  const own = prediction.warnings.map(({ code, message }) => warning(code, '', message));
  const status = prediction.rows.some(({ kind }) => kind === 'clients') ? 'passed' : 'undecided';
  const report = experimentOutline(status, { notices: [...notices, ...own], policy });
  const head = {
    title: `predict ${design.name}`,
    question: `What if: ${changes}`,
    seed,
    command: commandText(argv, seed),
  };
  return deliver(
    outlets,
    {
      shown: outlets.some(({ format, path }) => format === 'table' && path === undefined) ? own : [],
      table: () => predictionText(prediction),
      kind: 'prediction',
      data: { design: design.name, seed, slower, params, ...prediction },
      report,
      csv: () => predictionCsv(prediction),
      html: () => predictionPage(head, prediction, 'predicted', pageStyle()),
    },
    terminal,
  );
}
