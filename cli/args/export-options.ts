/** The options of `orrery export`. */
import type { Argv } from 'yargs';
import { FAULTS, PARAM, stringOption, type ArgumentsOf, timeoutOption } from './shared-options.ts';

const EXPORT_FORMATS = ['perfetto', 'shiviz', 'otlp', 'csv'] as const;

export type ExportArguments = ArgumentsOf<typeof exportOptions>;

export const exportOptions = <T>(command: Argv<T>) =>
  command
    .positional('source', {
      type: 'string',
      demandOption: true,
      describe: 'Scenario name or file, repro file (.json) or HTML report (.html)',
    })
    .option('format', {
      choices: EXPORT_FORMATS,
      demandOption: true,
      requiresArg: true,
      describe:
        'Output format. perfetto: Chrome trace events for ui.perfetto.dev; shiviz: a log with vector clocks; otlp: OpenTelemetry spans as JSON; csv: metrics',
    })
    .option('seed', stringOption('Random seed', 'the scenario’s seed'))
    .option('param', PARAM)
    .option('faults', FAULTS)
    .option('from', stringOption('Start of the recorded window, such as 4.5s', '0s'))
    .option('to', stringOption('End of the recorded window', 'the end of the run'))
    .option(
      'start',
      stringOption('With otlp, the date at which the run starts, such as 2026-01-01T09:00:00Z', 'the run ends now'),
    )
    .option('background', {
      type: 'boolean',
      describe: 'With otlp, include health checks, heartbeats and elections',
      defaultDescription: 'on, except for YAML designs',
    })
    .option('file', stringOption('Output file', 'stdout'))
    .option('timeout', timeoutOption('10m'));
