/** `orrery estimate`: back-of-the-envelope calculations, each shown with its formula. */
import { ConfigError } from '../../sim/index.ts';
import { estimate, estimatedDesign, typicalLatencies, type EstimateOptions } from '../../models/index.ts';
import { dataOfYaml } from '../../models/base/yaml-data.ts';
import { estimateText } from '../../reports/index.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { experimentJson } from '../experiment/output.ts';
import { readText } from '../../harness/host/files.ts';
import type { Terminal } from '../host/terminal.ts';
import type { EstimateArguments } from '../args/estimate-options.ts';

export function estimateLoad(args: EstimateArguments, terminal: Terminal): ExitCode {
  const { file, writes, reads, size, users, active, keep, growth, cache, server, peak, replicas, measure, seed, json } =
    args;
  const given = Object.fromEntries(
    Object.entries({ users, active, keep, growth, cache, server, peak, replicas, measure, seed }).filter(
      ([, value]) => value !== undefined,
    ),
  );
  const item = Object.fromEntries(Object.entries({ writes, reads, size }).filter(([, value]) => value !== undefined));
  if (Object.keys(item).length > 0 && writes === undefined)
    throw new ConfigError('--writes', writes, 'the number or rate of writes, such as 2 or 500/min');
  const read = file === undefined ? {} : assumptionsIn(file);
  const items = writes === undefined ? {} : { items: [...[read.items ?? []].flat(), { writes, ...item }] };
  const assumptions = { ...read, ...given, ...items };
  const isBare = file === undefined && Object.keys(assumptions).length === 0;
  if (isBare && !args.latencies)
    throw new Exit(ExitCode.usage, 'estimate needs a file, or assumptions such as --users 1M --writes 2');
  if (args.design) {
    if (json || args.latencies || measure !== undefined)
      throw new Exit(ExitCode.usage, '--design cannot be combined with --json, --latencies or --measure');
    terminal.out(estimatedDesign(assumptions));
    return ExitCode.asExpected;
  }
  const steps = [...(isBare ? [] : estimate(assumptions)), ...(args.latencies ? typicalLatencies() : [])];
  terminal.out(json ? experimentJson('estimate', { steps }) : estimateText(steps));
  return ExitCode.asExpected;
}

function assumptionsIn(file: string): EstimateOptions {
  const value = dataOfYaml(readText(file, 'estimate'), file, { allowsUnknownTags: true });
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as EstimateOptions;
  throw new ConfigError('estimate', file, 'a mapping of assumptions, such as users, items and keep');
}
