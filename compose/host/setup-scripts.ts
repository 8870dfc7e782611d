/** Finds the migration and seed commands that a developer runs by hand before the first start. */
import { folderOf, joinPath, type Files } from '../../project/base/sources.ts';
import { quoted } from '../../programs/node/shell/words.ts';
import { USUAL_SETUP, NEUTRAL, OTHER_ACTION, TOOLS } from '../guesses/project.ts';
import { fromSources } from './host-app.ts';
import { imageOf } from '../base/image.ts';
import type { Container, Entry, Env, Environment } from '../base/model.ts';
import { nodeProgramsOf, scriptsIn, type NodeProgram, type NodePrograms } from '../commands/node-programs.ts';
import { prismaMigrations, prismaSetting } from '../commands/prisma.ts';
import { findInSources, sourcesIn } from '../guesses/project-sources.ts';
import { migrationsOf } from '../servers/postgres-init.ts';

/** Returns the command for the script whose name has the topic and the fewest other words, all of them neutral. */
function scriptFor(topic: RegExp, scripts: Env): string | undefined {
  const [best] = Object.keys(scripts)
    .map((name) => ({ name, words: name.split(/[:_.-]/) }))
    .filter(
      ({ words }) =>
        words.some((word) => topic.test(word)) && words.every((word) => topic.test(word) || NEUTRAL.test(word)),
    )
    .filter(({ name }) => !OTHER_ACTION.test(scripts[name] ?? ''))
    // Beside `migration:run`, a script `migration` usually only starts the tool.
    .map(({ name, words }) => ({ name, rank: words.length - (/\b(?:run|up|latest|deploy)\b/.test(name) ? 2 : 0) }))
    .sort((a, b) => a.rank - b.rank);
  return best && `npm run ${best.name}`;
}

/** Many projects only have a script that starts TypeORM's command line. */
function typeormCommand(folder: string, { typeorm }: Env, files: Files): string | undefined {
  if (typeorm === undefined) return undefined;
  const command = 'npm run typeorm -- migration:run';
  if (/ (?:-d|-f|--dataSource|--config)\b/.test(typeorm)) return command;
  const sources = sourcesIn(folder, files);
  const dataSource = sources.find((path) =>
    /^export .*new DataSource\(|new DataSource\([^]*^export /m.test(files.read(`${folder}/${path}`) ?? ''),
  );
  if (dataSource !== undefined) return `${command} -d ${quoted(dataSource)}`;
  return sources.some((path) => path.startsWith('ormconfig.')) ? command : undefined;
}

const SEQUELIZE = 'sequelize db:migrate';

/** Sequelize's command line needs no `.sequelizerc` if the project has the default layout. */
function sequelizeCommand(folder: string, files: Files): string | undefined {
  const has = (among: RegExp, pattern: RegExp): boolean => findInSources(folder, files, among, pattern).length > 0;
  const isUsed =
    files.read(`${folder}/.sequelizerc`) !== undefined ||
    (has(/^config\/config\.js(?:on)?$/, /dialect/g) &&
      has(/^migrations\//, /queryInterface/g) &&
      !has(/[jt]s$/, /^[^/\n]*sequelize\s*\.sync\(/gim));
  return isUsed ? SEQUELIZE : undefined;
}

/** The block after a condition such as `=== 'test'` or `isTest`, up to its first closing brace. */
const TEST_BRANCH =
  /(?:(?<![!=])===?\s*['"]test\w*['"]|(?<![!\w])is_?test\w*)\s*(?:\)\s*(?:return\s*)?|\?\s*)\{[^}]*/gi;

/** Returns the module in which TypeORM creates the tables from its models at start-up, other than for tests. */
const synchronizingModule = (folder: string, files: Files): string | undefined =>
  sourcesIn(folder, files)
    .filter((path) => path.endsWith('module.ts'))
    .find((path) => /^\s*synchronize: true/m.test((files.read(`${folder}/${path}`) ?? '').replace(TEST_BRANCH, '')));

/** The seed of a schema at the top may be declared by a workspace that has no migrations of its own. */
function prismaSeedOf(folder: string, files: Files): readonly string[] {
  if (prismaSetting(folder, 'seed') !== '') return ['prisma db seed'];
  const migrations = prismaMigrations(folder, '');
  if (migrations === undefined) return [];
  const declaresSeed = (place: string): boolean =>
    prismaSetting(place, 'seed') !== '' && (prismaMigrations(place, '') ?? migrations) === migrations;
  const workspace = sourcesIn(folder, files)
    .filter((path) => path.endsWith('/package.json'))
    .map((path) => folderOf(path))
    .find((path) => declaresSeed(joinPath(folder, path)));
  return workspace === undefined ? [] : [`cd ${quoted(workspace)}`, 'prisma db seed'];
}

function setupCommandsOf(folder: string, scripts: Env, files: Files): readonly string[] {
  const hasMigrations = sourcesIn(folder, files).some((path) => /migrat|\.sql$/i.test(path));
  if (!hasMigrations) return [];
  const tool = TOOLS.find(([file]) => files.entries(folder).some(({ name }) => file.test(name)))?.[1];
  const migration =
    scriptFor(/^migrat(?:e|ions?)$/, scripts) ??
    tool ??
    sequelizeCommand(folder, files) ??
    typeormCommand(folder, scripts, files);
  if (migration === undefined) return [];
  const hasSeeders = migration === SEQUELIZE && sourcesIn(folder, files).some((path) => /(?:^|\/)seeders\//.test(path));
  const usualSeed = hasSeeders ? 'sequelize db:seed:all' : prismaSeedOf(folder, files);
  return [migration, scriptFor(/^seed(?:s|ers?)?$/, scripts) ?? usualSeed].flat();
}

export const createsTables = (database: Entry['options'], { files, folder }: Environment): boolean =>
  migrationsOf({ options: database }).some(({ path, sql = '' }) =>
    path === undefined
      ? /create\s+table/i.test(sql)
      : /create\s+table/i.test(files.read(joinPath(folder, path)) ?? '') || !path.endsWith('.sql'),
  );

export function usualSetupOf(
  owner: Container,
  { folder: own, env }: Pick<NodeProgram, 'folder' | 'env'>,
  around: Environment,
): NodePrograms {
  const commandIn = (place: string): string =>
    around.files.read(`${place}/package.json`) === undefined
      ? ''
      : setupCommandsOf(place, scriptsIn(place), around.files).join(' && ');
  const shared = /\/(?:apps|packages|services)\/[^/]+$/.test(own) ? ['db', 'database'] : [];
  const top = shared.length > 0 && prismaSetting(own, 'seed') !== '' ? [joinPath(own, '../..')] : [];
  const folder = [own, ...shared.map((name) => joinPath(own, `../../packages/${name}`)), ...top].find(commandIn);
  if (folder === undefined) return { programs: [], migrations: [] };
  const command = commandIn(folder);
  const module = synchronizingModule(folder, around.files);
  if (module !== undefined) {
    around.note(owner.name, `${module} has synchronize: true, so "${command}" is not run. x-orrery.setup can add it.`);
    return { programs: [], migrations: [] };
  }
  around.guess(
    USUAL_SETUP,
    owner.name,
    `no step of the scenario creates the tables, so "${command}" is assumed. x-orrery.setup replaces it.`,
  );
  const container = { ...owner, env, service: { ...fromSources(folder), command: ['sh', '-c', command] } };
  return nodeProgramsOf(container, imageOf(container, around.files), around);
}
