/** Templates of the settings files for npm, git, the compiler and the editor. */
import { parse } from 'node:path';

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

/**
 * Returns tsconfig.json. Node derives the module format from the file name and package.json; Vitest always uses ES
 * modules.
 */
export const compilerText = (isForNode: boolean): string =>
  json({
    compilerOptions: {
      target: 'ES2023',
      lib: ['ES2023'],
      types: isForNode ? ['node'] : [],
      ...(isForNode ? { module: 'NodeNext' } : { module: 'ESNext', moduleResolution: 'bundler' }),
      strict: true,
      allowImportingTsExtensions: true,
      erasableSyntaxOnly: true,
      verbatimModuleSyntax: true,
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
