import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import { overlayFiles } from '../../programs/wasi/go/overlay.ts';
import { goEnv, withGo } from '../support/go.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('go');

test('a missing file of the standard library is reported with the version', () => {
  expect(() => overlayFiles({ goroot: project({}), version: 'go1.99' })).toThrow(/go1\.99.*net_fake\.go/);
});

withGo('a change to any file that the overlay needs is reported', () => {
  const real = goEnv('GOROOT');
  const names = Object.keys(overlayFiles({ goroot: real, version: 'go' })).map((path) => relative(real, path));
  const files = Object.fromEntries(names.map((name) => [name, readFileSync(join(real, name), 'utf8')]));
  const goroot = project(files);
  for (const name of names) {
    writeFileSync(join(goroot, name), 'package changed\n');
    expect(() => overlayFiles({ goroot, version: 'go1.99' })).toThrow(join(goroot, name));
    writeFileSync(join(goroot, name), files[name]);
  }
});
