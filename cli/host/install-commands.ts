/** Finds the package manager of a project by its lock file. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findUp } from '../../harness/host/find-up.ts';

/** A package manager. */
export interface Tool {
  readonly lock: string;
  readonly clean: readonly string[];
  readonly install: string;
  /** Adds a development dependency. */
  readonly add: string;
  readonly addAtRuntime: string;
  readonly exec: string;
  readonly test: string;
}

const NPM: Tool = {
  lock: 'package-lock.json',
  clean: ['npm ci'],
  install: 'npm install',
  add: 'npm install --save-dev',
  addAtRuntime: 'npm install',
  exec: 'npx',
  test: 'npm test',
};
/** Node 25 and later lack Corepack. It must overwrite the Yarn that some images have. */
const COREPACK = ['npm install --global --force corepack', 'corepack enable'];
const TOOLS: readonly Tool[] = [
  NPM,
  {
    lock: 'pnpm-lock.yaml',
    clean: [...COREPACK, 'pnpm install --frozen-lockfile'],
    install: 'pnpm install',
    add: 'pnpm add --save-dev',
    addAtRuntime: 'pnpm add',
    exec: 'pnpm exec',
    test: 'pnpm test',
  },
  {
    lock: 'yarn.lock',
    clean: [...COREPACK, 'yarn install --frozen-lockfile'],
    install: 'yarn install',
    add: 'yarn add --dev',
    addAtRuntime: 'yarn add',
    exec: 'yarn',
    test: 'yarn test',
  },
];

/** Returns the nearest folder that contains the file, searching upwards within the repository. */
export function nearestWith(folder: string, name: string): string | undefined {
  const found = findUp(folder, [name, '.git']);
  return found !== undefined && existsSync(join(found, name)) ? found : undefined;
}

/** The nearest lock file decides. */
export function toolOf(folder: string): Tool {
  const nearest = findUp(folder, [...TOOLS.map(({ lock }) => lock), '.git']) ?? folder;
  return TOOLS.find(({ lock }) => existsSync(join(nearest, lock))) ?? NPM;
}
