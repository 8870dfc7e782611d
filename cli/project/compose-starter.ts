/** The files and the advice of `orrery init` in a folder with a Compose file. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { ScenarioPlan } from '../../compose/base/model.ts';
import { PRISMA_GENERATE, prismaGenerator } from '../../compose/commands/prisma.ts';
import { unsupportedText } from '../../compose/scenario-text.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';
import { ConfigError } from '../../sim/index.ts';
import { toolOf } from '../host/install-commands.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { installPlan, type Plan } from './init-plan.ts';
import type { Steps } from './templates/ci-workflows.ts';
import { withOverrides } from '../compose/files.ts';
import { inFolder, installCommands, uses, usesGo } from '../compose/needs.ts';
import { planText, readPlan } from '../compose/read-plan.ts';

export interface ComposeStarter {
  readonly settings: readonly [path: string, text: string];
  readonly steps: Steps;
  readonly lines: readonly string[];
}

const settingsText = (
  packages: string,
): string => `# yaml-language-server: $schema=${packages}/orrery/dist/compose.schema.json
# Orrery reads this file after the Compose file. Every setting is optional.
x-orrery:
  # duration: 60s
  # setup: [npm run migrate]
  # load: { openapi: /docs-json }
  # login: { email: admin@example.com, password: secret }
  # checks:
  #   no total is negative: select * from orders where total < 0
  # stubs:
  #   api.stripe.com:
  #     POST /v1/charges: { body: { id: ch_1 } }
`;

/** Returns the reason instead if the project cannot be simulated. */
export function composeStarter(file: string, { folder, recipe, package: packaged }: Plan): ComposeStarter | string {
  const files = withOverrides(file);
  let plan: ScenarioPlan;
  try {
    plan = readPlan(files, folder);
  } catch (error) {
    if (error instanceof ConfigError && !error.field.includes('x-orrery')) return error.message;
    throw error;
  }
  if (plan.unsupported.length > 0) return unsupportedText(plan);
  const { install, exec } = installPlan(folder);
  const search = `${exec} orrery search ${quoted(basename(file))}`;
  const programs = [...plan.setup, ...plan.entries].filter(({ factory }) => factory === undefined);
  const homes = [...new Set(programs.map(({ options }) => join(folder, String(options['cwd'] ?? '.'))))];
  const separate = homes.filter((one) => one !== dirname(packaged.file) && existsSync(join(one, toolOf(one).lock)));
  const commands = [
    ...packaged.tool.clean,
    ...separate.map((one) => inFolder(one, toolOf(one).clean.join(' && '), folder)),
    ...homes.filter((one) => prismaGenerator(one) !== undefined).map((one) => inFolder(one, PRISMA_GENERATE, folder)),
  ];
  const needs = { postgres: uses(plan, 'postgres'), go: usesGo(plan) };
  const next = [
    ...installCommands(plan, folder),
    ...[install ?? [], search].flat().map((one) => inFolder(folder, one)),
  ];
  const text = settingsText(pathFrom(folder, join(dirname(packaged.file), 'node_modules')));
  return {
    settings: [files.find((one) => /\.orrery\.\w+$/.test(one)) ?? file.replace(/\.\w+$/, '.orrery$&'), text],
    steps: { folder: recipe.folder, commands, search: { command: `${search} --strict`, ...needs } },
    lines: [
      '',
      `${basename(file)} runs as a scenario. To start with a YAML design instead, run orrery init designs.`,
      planText(plan),
      '',
      'Next:',
      ...next.map((command) => `  ${command}`),
    ],
  };
}
