/** Reads the repros of `search --from`, and adapts them to the scenario as it is now. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { printable } from '../../explain/base/printable.ts';
import { counted } from '../../explain/base/quantity.ts';
import { renamedTargets } from '../../sim/faults/inject/step-match.ts';
import { knownTargets } from '../../sim/faults/core/targets.ts';
import {
  ConfigError,
  parseSchedule,
  readParams,
  scheduleJson,
  topologyOf,
  type Fault,
  type Repro,
} from '../../sim/index.ts';
import { readText } from '../host/files.ts';
import { changedParams } from '../load/command-text.ts';
import { isBundled, type LoadedScenario } from '../load/loaded-scenario.ts';
import { hasSameScenario } from '../load/old-repros.ts';
import { readRepro, reproPath } from '../load/read-repro.ts';
import type { SavedRepro } from './search-plan.ts';
import { optionName, type Caller } from '../host/option-names.ts';

type Note = (line: string) => void;
type ReproFile = Pick<SavedRepro, 'path' | 'repro'>;

/** A damaged repro must be an error, so this does not parse the file. Search files and results are skipped. */
function looksLikeRepro(path: string): boolean {
  if (path.endsWith('.repro.json')) return true;
  const text = path.endsWith('.json') ? readText(path, 'repro file') : '';
  return text.includes('"schemaVersion"') && !/"(findings|verdicts)":/.test(text);
}

/** A folder stands for its repros of the scenario's failures. */
function reprosAt(path: string, one: LoadedScenario, args: Caller, note: Note): ReproFile[] {
  const scenario = one.scenario.name;
  const read = (file: string): ReproFile => ({ path: file, repro: readRepro(file, !isBundled(one)) });
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [read(path)];
  const all = readdirSync(path)
    .filter((name) => !name.startsWith('.'))
    .sort()
    .map((name) => join(path, name))
    .filter(looksLikeRepro)
    .map(read);
  const own = all.filter(({ repro }) => repro.scenario === scenario && repro.status === 'violated');
  const others = all.map(({ repro }) => repro.scenario).filter((name) => name !== scenario);
  if (others.length > 0)
    note(
      `skipping ${counted(others.length, 'repro')} in ${path} of other scenarios: ${[...new Set(others)].join(', ')}`,
    );
  if (own.length > 0) return own;
  throw new ConfigError(optionName(args, 'from'), path, `a folder with a repro of a failure of ${scenario}`);
}

/** A component's only node is named `api`. With more instances, which is a common fix, it becomes `api.1`. */
function onFirstInstances({ path, repro }: ReproFile, nodes: readonly string[], note: Note): Repro['schedule'] {
  const renamed = new Set<string>();
  const rename = (name: string): string => {
    if (nodes.includes(name) || !nodes.includes(`${name}.1`)) return name;
    renamed.add(name);
    return `${name}.1`;
  };
  const faults = parseSchedule(repro.schedule).map((fault) => {
    const messages = 'messages' in fault && fault.messages?.map(([from, to, n]) => [rename(from), rename(to), n]);
    return { ...renamedTargets(fault, rename), ...(messages && { messages }) } as Fault;
  });
  for (const name of renamed) note(`${path}: ${name} has several instances now, so its faults affect ${name}.1`);
  return [...scheduleJson(faults)];
}

/** A fix may change the default of a parameter, so a repro keeps only the values that were set for it, if it says which. */
function adapted(
  { path, repro }: ReproFile,
  one: LoadedScenario,
  given: Repro['params'],
  args: Caller,
  note: Note,
): SavedRepro {
  if (repro.status !== 'violated')
    throw new ConfigError(optionName(args, 'from'), path, 'the repro of a failure, but this run violated no check');
  if (repro.order !== undefined)
    throw new ConfigError(
      optionName(args, 'from'),
      path,
      `a repro of a fault search${args.isForTest ? '' : '; for an order of events, search again with --order'}`,
    );
  const { scenario } = one;
  const kept = Object.entries(repro.params).filter(([name]) => repro.finding?.params.includes(name) ?? true);
  try {
    const params = readParams(scenario.params, { ...Object.fromEntries(kept), ...given });
    const known = knownTargets(topologyOf(scenario, params).nodes);
    const schedule = onFirstInstances({ path, repro }, known.nodes, note);
    parseSchedule(schedule, known);
    return { path, repro: { ...repro, params, schedule }, hasSameScenario: hasSameScenario(one, repro, given) };
  } catch (error) {
    if (error instanceof ConfigError)
      error.message = `${path} does not fit ${scenario.name}: ${error.message}. Correct the name in the repro, or delete it and search again`;
    throw error;
  }
}

/**
 * `given` are the parameters of the command line, which override those of the repros.
 * @throws ConfigError if a file is no repro of a failure, or does not fit the scenario.
 */
export function readSavedRepros(
  args: Caller & { readonly from?: readonly string[] | undefined; readonly out: string },
  one: LoadedScenario,
  given: Repro['params'],
  notify: Note,
): readonly SavedRepro[] {
  const { scenario } = one;
  const note: Note = (line) => notify(printable(line));
  const all = (args.from ?? []).flatMap((word) => reprosAt(reproPath(word, args.out), one, args, note));
  const saved = all.map((file) => adapted(file, one, given, args, note));
  for (const { path, repro } of saved) {
    const params = Object.entries(changedParams(scenario, repro.params)).map(([name, value]) => `${name}=${value}`);
    const check = repro.finding?.check ?? repro.violated.join(', ');
    note([`from ${path}`, check, ...params].join(' · '));
  }
  return saved;
}
