import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { toolOf } from '../../cli/host/install-commands.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('install-commands');

test.each([
  [['package-lock.json', 'app/pnpm-lock.yaml'], 'pnpm-lock.yaml'],
  [['yarn.lock', 'app/package-lock.json'], 'package-lock.json'],
  [['yarn.lock', 'app/package.json'], 'yarn.lock'],
  [['yarn.lock', 'app/.git/HEAD'], 'package-lock.json'],
])('the package manager of app among %j is that of %s', (names, lock) => {
  const folder = project(Object.fromEntries(names.map((name) => [name, ''])));
  expect(toolOf(join(folder, 'app')).lock).toBe(lock);
});
