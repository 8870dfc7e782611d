/** Maps Compose files to a scenario, for `init --from` and for the commands that accept them directly. */
import { dirname, resolve } from 'node:path';
import { readContainers } from '../../compose/containers.ts';
import type { ScenarioPlan } from '../../compose/base/model.ts';
import { planOf } from '../../compose/plan/plan.ts';
import { scenarioText } from '../../compose/scenario-text.ts';
import { addSecrets, maskOf, watchingSecrets } from '../../compose/env/secret-files.ts';
import { credentialsIn } from '../../sim/secrets/credentials.ts';
import type { Mask } from '../../sim/secrets/mask.ts';
import { withSlashes } from '../../programs/os/base/host-paths.ts';
import { ConfigError } from '../../sim/base/errors.ts';
import { PROJECT_FILES } from '../host/project-files.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { readText } from '../../harness/host/files.ts';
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
  const files = watchingSecrets(PROJECT_FILES);
  const options = { files, profiles: flags.profile, envFiles: flags.envFile?.map(absolute) };
  try {
    const project = readContainers(sources, options);
    addSecrets(files, project.secrets);
    const plan = planOf(project, files, absolute(folder));
    return { ...plan, notes: planMask(plan).data(plan.notes) };
  } catch (error) {
    // An invalid value of `x-orrery` can contain the credentials of a load.
    throw maskOf(files)
      .add(credentialsIn(error instanceof ConfigError ? error.value : []))
      .data(error);
  }
}

export const planMask = ({ envFiles, entries }: ScenarioPlan): Mask =>
  maskOf(
    envFiles.real,
    entries.map(({ name }) => name),
  );

/** Says what each service became. A command or URL can contain secrets. */
export const planText = (plan: ScenarioPlan): string =>
  mappingLines({ ...plan, ...planMask(plan).data({ entries: plan.entries, setup: plan.setup }) }).join('\n');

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
    throw new Exit(ExitCode.usage, ['the project cannot run yet', planText(plan), '', blocker].join('\n'));
  return { plan, text: scenarioText(plan, dirname(file)), files };
}
