/**
 * The package's doors as scenario files see them: imports of `orrery`, of its subpaths, and of the rooms of any copy of this package by a relative
 * path, as the bundled scenarios have them, all lead to the modules of the engine that runs. A second copy would run on its own.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { nearest } from '../../sim/index.ts';
import { inPackage } from '../host/package-paths.ts';

export interface Door {
  /** What users import. */
  readonly name: string;
  /** The room's path in the package, without its extension. */
  readonly room: string;
  /** The path of its source file in the package. */
  readonly source: string;
  readonly url: string;
}

const door = (name: string, room: string, source = `${room}.ts`): Door => ({
  name,
  room,
  source,
  url: pathToFileURL(inPackage(`dist/${room}.js`)).href,
});

const models = readdirSync(inPackage('models')).filter((room) => existsSync(inPackage(`models/${room}/index.ts`)));

/** The subpaths of `orrery/models` that offer exports which have moved since their release. */
const COMPATIBLE = ['applications', 'documents', 'parts'];

export const DOORS: readonly Door[] = [
  door('orrery', 'sim/index'),
  ...['faults', 'check', 'search', 'experiment'].map((room) => door(`orrery/${room}`, `sim/${room}/index`)),
  door('orrery/models', 'models/index', 'compat/models.ts'),
  ...[...new Set([...models, ...COMPATIBLE])]
    .sort()
    .map((topic) =>
      door(
        `orrery/models/${topic}`,
        `models/${topic}/index`,
        COMPATIBLE.includes(topic) ? `compat/${topic}.ts` : undefined,
      ),
    ),
  door('orrery/design', 'design/index'),
  door('orrery/scenarios', 'scenarios/index'),
  door('orrery/programs', 'programs/index'),
];

const PROGRAMS = DOORS.find(({ name }) => name === 'orrery/programs') as Door;

/** Stands in a bundle for the folder of the scenario's file, so that the same code has the same digest in any folder. */
const FOLDER = 'orrery-folder:';

/** Whether a bundled scenario has programs. */
export const hasPrograms = (bundle: string): boolean => bundle.includes(PROGRAMS.url);

/** The bundle of a file in `folder`, as it can be loaded. */
export const inFolder = (bundle: string, folder: string): string =>
  bundle.replaceAll(`"${FOLDER}`, JSON.stringify(folder + sep).slice(0, -1));

/** The door that a path would be in a copy of this package, among its sources or what was built of them, and where that copy would lie. */
function doorAt(file: string): { readonly door: Door; readonly root: string } | undefined {
  const path = file
    .split(sep)
    .join('/')
    .replace(/(\/index)?(\.[cm]?[jt]s)?$/, '/index');
  const door = DOORS.find(({ room }) => path.endsWith(`/${room}`));
  return door && { door, root: path.slice(0, -door.room.length).replace(/\/dist\/$/, '/') };
}

function isOrrery(root: string): boolean {
  try {
    // By its command: a project in a folder called orrery has that name too.
    const { bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { bin?: { orrery?: unknown } };
    return bin?.orrery !== undefined;
  } catch {
    // No package, or one that nobody can use.
    return false;
  }
}

/** Says which door was probably meant, or which there are. What all of them begin with makes no two names similar. */
function noDoor(path: string): string {
  const house = path.startsWith('orrery/models/') ? 'orrery/models/' : 'orrery';
  const names = DOORS.map(({ name }) => name).filter(
    (name) => name.startsWith('orrery/models/') === (house !== 'orrery'),
  );
  const meant = nearest(
    path.slice(house.length),
    names.map((name) => name.slice(house.length)),
  );
  const hint = meant ? `did you mean ${house}${meant}?` : `import from ${names.join(', ')}`;
  return `there is no ${path}: ${hint}`;
}

/** `machines` as a file in `folder` has it: programs are named by their paths from there. */
const programsSeenFrom = (folder: string): string => `
export * from ${JSON.stringify(PROGRAMS.url)};
import { machinesIn } from ${JSON.stringify(PROGRAMS.url)};
export const machines = /* @__PURE__ */ machinesIn(${JSON.stringify(FOLDER + folder)});`;

/** Leaves the doors outside of a bundle, by the address under which this process has loaded them. */
export const throughDoors: Plugin = {
  name: 'orrery-doors',
  setup(build) {
    const { absWorkingDir: root = '.' } = build.initialOptions;
    build.onResolve({ filter: /^orrery\/programs$/ }, ({ resolveDir }) => ({
      path: relative(root, resolveDir).split(sep).join('/') || '.',
      namespace: 'programs',
    }));
    build.onLoad({ filter: /.*/, namespace: 'programs' }, ({ path }) => ({ contents: programsSeenFrom(path) }));
    build.onResolve({ filter: /^file:/, namespace: 'programs' }, ({ path }) => ({ path, external: true }));
    build.onResolve({ filter: /^orrery(\/|$)/ }, ({ path }) => {
      const found = DOORS.find(({ name }) => name === path);
      return found === undefined ? { errors: [{ text: noDoor(path) }] } : { path: found.url, external: true };
    });
    build.onResolve({ filter: /^\.{1,2}(\/|$)/ }, ({ path, resolveDir }) => {
      const found = doorAt(resolve(resolveDir, path));
      if (found === undefined) return undefined;
      if (isOrrery(found.root)) return { path: found.door.url, external: true };
      // As in a bundled scenario that somebody has copied. A project may well have such folders of its own.
      const isLost = !existsSync(join(found.root, dirname(found.door.room))) && path.endsWith('/index.ts');
      return isLost
        ? {
            errors: [
              { text: `there is no ${path}: outside of Orrery's own folders, import from '${found.door.name}'` },
            ],
          }
        : undefined;
    });
  },
};
