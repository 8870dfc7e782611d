/** Maps Compose files to a scenario, for `init --from` and for the commands that accept them directly. */
import { dirname, resolve } from 'node:path';
import { readContainers } from '../../compose/containers.ts';
import type { ScenarioPlan } from '../../compose/model.ts';
import { planOf } from '../../compose/plan.ts';
import { scenarioText } from '../../compose/scenario-text.ts';
import { withSlashes } from '../../programs/os/base/host-paths.ts';
import { PROJECT_FILES } from '../host/project-files.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { readText } from '../host/files.ts';
import { withOverrides } from './files.ts';
import { blockerOf } from './needs.ts';
import { mappingLines } from './summary.ts';

export interface ComposeFlags {
  readonly profile?: readonly string[] | undefined;
  readonly envFile?: readonly string[] | undefined;
}

const absolute = (path: string): string => withSlashes(resolve(path));

/** The plan's paths are relative to `folder`. */
export function readPlan(paths: readonly string[], folder: string, flags: ComposeFlags = {}): ScenarioPlan {
  const sources = paths.map((path) => ({ name: absolute(path), text: readText(path, 'Compose file') }));
  const options = { files: PROJECT_FILES, profiles: flags.profile, envFiles: flags.envFile?.map(absolute) };
  return planOf(readContainers(sources, options), PROJECT_FILES, absolute(folder));
}

export interface ComposeScenario {
  readonly plan: ScenarioPlan;
  /** The scenario in TypeScript. */
  readonly text: string;
  readonly files: readonly string[];
}

/** @throws Exit if the project cannot run as it is. */
export function composeScenario(file: string): ComposeScenario {
  const files = withOverrides(file);
  const plan = readPlan(files, dirname(file));
  const blocker = blockerOf(plan, dirname(file));
  if (blocker !== undefined)
    throw new Exit(ExitCode.usage, ['the project cannot run yet', ...mappingLines(plan), '', blocker].join('\n'));
  return { plan, text: scenarioText(plan), files };
}
