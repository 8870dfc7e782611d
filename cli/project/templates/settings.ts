/** Templates of the settings files for npm, git, the compiler and the editor. */
import { parse } from 'node:path';
import type { Runner } from './test.ts';

const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

interface Package {
  readonly folder: string;
  readonly test: string;
  readonly dependencies: Readonly<Record<string, string>>;
}

export const packageText = ({ folder, test, dependencies }: Package): string =>
  json({
    name: packageName(parse(folder).name),
    private: true,
    type: 'module',
    scripts: { start: 'orrery run', test },
    devDependencies: dependencies,
  });

/** Derives a valid npm package name from a folder name. */
function packageName(folder: string): string {
  const name = folder
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-|-$/g, '');
  return name === '' || name === 'orrery' || name === 'node-modules' ? 'designs' : name.slice(0, 214);
}

const ES_MODULES = { allowImportingTsExtensions: true, erasableSyntaxOnly: true, verbatimModuleSyntax: true };

/** Node derives the module format from the file name and package.json. Vitest uses ES modules, and Jest CommonJS. */
const MODULE_OPTIONS: Readonly<Record<Runner, object>> = {
  node: { types: ['node'], module: 'NodeNext', ...ES_MODULES },
  vitest: { types: [], module: 'ESNext', moduleResolution: 'bundler', ...ES_MODULES },
  jest: { module: 'CommonJS', esModuleInterop: true },
};

export const jestConfigText = (preset: string): string => json({ preset });

/** Returns tsconfig.json. */
export const compilerText = (runner: Runner): string =>
  json({
    compilerOptions: {
      target: 'ES2023',
      lib: ['ESNext'],
      ...MODULE_OPTIONS[runner],
      strict: true,
      skipLibCheck: true,
      noEmit: true,
    },
  });

/**
 * VS Code settings. They exclude the large reports from searches, and enable completion and validation of YAML designs.
 */
export const EDITOR = json({
  'search.exclude': { '**/orrery-report': true },
  'yaml.schemas': { './node_modules/orrery/dist/design.schema.json': '*.orrery.yaml' },
});

export const IGNORED = 'node_modules/\norrery-report/\n';
