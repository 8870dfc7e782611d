import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { withGo } from '../support/go.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('go');

withGo(
  'a search proves a lost update with source lines, and its repro replays',
  () => {
    const cwd = project({});
    cpSync('test/go/likes', cwd, { recursive: true });
    const orrery = (line) => runOrrery(line.split(' '), { cwd });
    const source = readFileSync(join(cwd, 'main.go'), 'utf8').split('\n');
    const lineOf = (command) => source.findIndex((line) => line.includes(`redis("${command}"`)) + 1;
    const search = orrery('search compose.yaml --seed 1 --bail --jobs 1');
    const replay = orrery('replay last');
    expect([search.status, replay.status]).toEqual([1, 0]);
    for (const { stdout } of [search, replay]) {
      expect(stdout).toMatch(new RegExp(`main.go:${lineOf('GET')} +GET likes.*stale read`));
      expect(stdout).toMatch(new RegExp(`main.go:${lineOf('SET')} +SET likes 1.*stale write`));
    }
  },
  300_000,
);
