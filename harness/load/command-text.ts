/** Formats commands that repeat a run, ready to paste into a shell. */
import { byName, durationText, type Scenario } from '../../sim/index.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import type { LoadedScenario } from './loaded-scenario.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';

/** Returns the argument that selects this scenario from the current folder. */
export function nameOnCommandLine({ scenario, file, namesInFile }: LoadedScenario): string {
  if (file === undefined) return scenario.name;
  return `${pathFrom('.', file)}${namesInFile ? `#${scenario.name}` : ''}`;
}

export function commandFor(
  one: LoadedScenario,
  what: {
    readonly seed: string;
    readonly params: Readonly<Record<string, unknown>>;
    /** The path of a fault file, or inline JSON. */
    readonly faults?: string;
  },
): string {
  const words = ['orrery', 'run', nameOnCommandLine(one), '--seed', what.seed];
  for (const [param, value] of Object.entries(what.params)) words.push('--param', `${param}=${String(value)}`);
  if (what.faults !== undefined) words.push('--faults', what.faults);
  return words.map(quoted).join(' ');
}

/** Returns the non-default parameters, formatted as on the command line. */
export function changedParams(
  { params: specs }: Scenario,
  params: Readonly<Record<string, unknown>>,
): Readonly<Record<string, string>> {
  const words = byName<string>();
  for (const [name, value] of Object.entries(params)) {
    const { kind, default: usual } = specs[name] ?? {};
    if (value !== usual) words[name] = kind === 'duration' ? durationText(value as number) : String(value);
  }
  return words;
}

export const replayCommandFor = (file: string): string => ['orrery', 'replay', file].map(quoted).join(' ');

export const remediesCommandFor = (one: LoadedScenario, file: string): string =>
  ['orrery', 'run', nameOnCommandLine(one), '--faults', file, '--remedies'].map(quoted).join(' ');

export const retestCommandFor = (one: LoadedScenario, file: string): string =>
  ['orrery', 'search', nameOnCommandLine(one), '--from', file].map(quoted).join(' ');
