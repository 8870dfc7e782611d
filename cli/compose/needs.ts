/** Finds what must be installed or changed before a Compose project can run. */
import { textAt, unique } from '../../project/base/data.ts';
import { joinPath } from '../../project/base/sources.ts';
import type { ScenarioPlan } from '../../compose/base/model.ts';
import { declares } from '../../compose/commands/node-programs.ts';
import { prismaCommands } from '../../compose/commands/prisma.ts';
import { unsupportedText } from '../../compose/scenario-text.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';
import { findGo, OLDEST_MINOR } from '../../programs/wasi/go/toolchain.ts';
import { findOptional } from '../../services/base/packages.ts';
import { findBinaries } from '../../services/postgres/cluster/binaries.ts';
import { findUp } from '../../harness/host/find-up.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { toolOf } from '../host/install-commands.ts';

export const uses = ({ entries }: ScenarioPlan, factory: string): boolean =>
  entries.some((one) => one.factory === factory);

export const usesGo = ({ setup, entries }: ScenarioPlan): boolean =>
  [...setup, ...entries].some(({ factory, options }) => factory === undefined && 'main' in options);

/** Returns the folders that run Sequelize's command line without depending on it, as `npx` allows. */
const foldersWithoutSequelizeCli = ({ setup, entries }: ScenarioPlan, folder: string): readonly string[] =>
  unique(
    [...setup, ...entries]
      .filter(({ options }) => /^(?:npx )?sequelize(?:-cli)? /.test(textAt(options, 'command')))
      .map(({ options }) => joinPath(folder, textAt(options, 'cwd'))),
  ).filter((one) => !declares(one, 'sequelize-cli') && findUp(one, ['node_modules/.bin/sequelize']) === undefined);

/** Programs read their packages from node_modules, which Yarn Plug'n'Play does not create. */
const installCommand = (folder: string): string =>
  findUp(folder, ['.pnp.cjs']) === undefined
    ? toolOf(folder).install
    : 'yarn config set nodeLinker node-modules && yarn install';

export function installCommands(plan: ScenarioPlan, folder: string): readonly string[] {
  const lacksPostgres =
    uses(plan, 'postgres') && (findBinaries() ?? findOptional('@electric-sql/pglite', folder)) === undefined;
  const folders = plan.entries.flatMap(({ options: { cwd } }) =>
    typeof cwd === 'string' ? joinPath(folder, cwd) : [],
  );
  return [
    ...plan.uninstalled.map((one) => inFolder(one, installCommand(one))),
    ...[...new Set(folders)].flatMap((one) => prismaCommands(one, toolOf(one).add).map((line) => inFolder(one, line))),
    ...foldersWithoutSequelizeCli(plan, folder).map((one) => inFolder(one, `${toolOf(one).add} sequelize-cli`)),
    ...(lacksPostgres
      ? [
          'apt install postgresql   # or brew; or the package @electric-sql/pglite@0.6, which allows no concurrent transactions',
        ]
      : []),
  ];
}

export const inFolder = (folder: string, command: string, from = '.'): string =>
  pathFrom(from, folder) === '.' ? command : `(cd ${quoted(pathFrom(from, folder))} && ${command})`;

/** Returns the step without which a run is pointless. */
export function blockerOf(plan: ScenarioPlan, folder: string): string | undefined {
  if (plan.unsupported.length > 0)
    return `${unsupportedText(plan)}\nNext: use a Compose file with PostgreSQL or SQLite, or remove a database that the application does not need in x-orrery.services.`;
  // A program may never load a single missing package.
  const uninstalled = plan.uninstalled.filter((one) => findUp(one, ['node_modules']) === undefined);
  if (installCommands({ ...plan, uninstalled }, folder).length === 0) return undefined;
  // If only Go is missing, its build says so.
  const go = usesGo(plan) && findGo() === undefined ? [`# Go 1.${OLDEST_MINOR} or later, from https://go.dev/dl`] : [];
  return ['Next: install what is missing, and repeat the command.', ...installCommands(plan, folder), ...go].join(
    '\n  ',
  );
}
