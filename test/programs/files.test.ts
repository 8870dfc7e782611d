/** The file system of simulated machines. */
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { describeIfPresent } from '../support/shared.ts';
import { makeFolder } from '../support/folders.ts';
import { crashStatesAreExplained } from './files/crash-states.ts';
import { behavesLikeTheRealDisk } from './files/sequences.ts';
import { inPlainNode, simulate } from './simulate.ts';

const FOLDER = 'test/programs/files';
const CRASH = { kind: 'crash', node: 'box', at: '1s', for: '100ms' };

/** Runs the function `before` on a machine. If `after` is given, crashes the machine and runs that too. */
async function perform(before, after, { faults = [], crashKeeps, files, ...options } = {}) {
  const box = { main: 'script.mjs', args: [String(before), String(after)], files, node: { disk: { crashKeeps } } };
  const all = [...faults.map((fault) => ({ node: 'box', ...fault })), ...(after === undefined ? [] : [CRASH])];
  const result = await simulate(FOLDER, { box }, { duration: '2s', faults: all, ...options });
  const values = result.lines().map((line) => JSON.parse(line));
  return { first: values[0], last: values.at(-1), files: result.states.box.files };
}

/** Returns the distinct results of `after` for a number of seeds. */
async function outcomes(before, after, options = {}, seeds = 12) {
  const found = new Set();
  for (let seed = 0; seed < seeds; seed++)
    found.add((await perform(before, after, { seed: String(seed), ...options })).last);
  return found;
}

const NOTHING = { crashKeeps: 'nothing' };

// Other systems than Linux report other errors.
describeIfPresent('/proc/self', 'fs, compared with Linux,', () => {
  test('gives the same results as in plain Node', async () => {
    const { lines } = await simulate(FOLDER, { box: { main: 'everyday.mjs' } });
    expect(lines()).toEqual(await inPlainNode(`${FOLDER}/everyday.mjs`));
    expect(lines().at(-1)).toBe('removed: true');
  });

  test('behaves like the real disk in random sequences @slow', () =>
    fc.assert(behavesLikeTheRealDisk, { numRuns: 40 }));
});

describe('fs', () => {
  test('applies the permissions of user 1000, regardless of the host user', async () => {
    const { first } = await perform(async ({ fs, codeOf }) => {
      fs.writeFileSync('locked', '', { mode: 0o400 });
      fs.mkdirSync('/var/lib/app/data', { recursive: true });
      const tries = [() => fs.openSync('locked', 'w'), () => fs.chownSync('locked', 0, 0), () => fs.mkdirSync('/data')];
      return [fs.statSync('shipped.txt').uid, ...(await Promise.all(tries.map(codeOf)))];
    });
    expect(first).toEqual([1000, 'EACCES', 'EPERM', 'ok']);
  });

  test('takes random bytes and temporary names from the seed', async () => {
    const draw = ({ fs }) => {
      const bytes = Buffer.alloc(8);
      fs.readSync(fs.openSync('/dev/urandom'), bytes);
      return [bytes.toString('hex'), fs.mkdtempSync('/tmp/')];
    };
    const [a, again, b] = await Promise.all(['1', '1', '2'].map((seed) => perform(draw, undefined, { seed })));
    expect(again.first).toEqual(a.first);
    expect(b.first.filter((value) => a.first.includes(value))).toEqual([]);
  });

  test('appends without copying the file', async () => {
    // A copy of this file would not fit into memory.
    const { files } = await perform(({ fs }) => {
      fs.writeFileSync('log', '');
      fs.truncateSync('log', 2 ** 40);
      for (let i = 0; i < 5_000; i++) fs.appendFileSync('log', 'line\n');
    });
    expect(files).toEqual({ log: 2 ** 40 + 25_000 });
  });
});

describe('the image of a project', () => {
  test('can be changed without changing the host', async () => {
    const { first, files } = await perform(
      ({ fs, read }) => {
        fs.appendFileSync('shipped.txt', 'more');
        fs.mkdirSync('new');
        fs.renameSync('shipped.txt', 'new/name');
        fs.renameSync('new', 'newer');
        return [read('shipped.txt'), read('newer/name'), read('/etc/app/key')];
      },
      undefined,
      { files: { '/etc/app/key': 'given' } },
    );
    expect(first).toEqual([null, 'from the project\nmore', 'given']);
    expect(files).toEqual({ 'newer/name': 21 });
    expect([existsSync(`${FOLDER}/shipped.txt`), existsSync(`${FOLDER}/newer`)]).toEqual([true, false]);
  });

  test('shows the workspace and linked packages only, in the same way at any location', async () => {
    const main = `const fs = require('fs');
      const seen = ['../lib/data', '../node_modules/linked/data', '../../private'].map((path) => fs.existsSync(path));
      const { ino, mtimeMs } = fs.statSync('../lib/data');
      fs.symlinkSync(__filename, 'link');
      for (const path of ['../lib/new', '/etc/app/new']) fs.writeFileSync(path, 'x', { flush: true });
      fs.fsyncSync(fs.openSync('.'));
      console.log(JSON.stringify([seen, fs.readdirSync('../..'), ino, mtimeMs]));`;
    const texts = { 'repo/package.json': '{ "workspaces": ["*"] }', 'repo/app/package.json': '{}' };
    Object.assign(texts, { 'repo/app/main.js': main, 'repo/lib/data': '', 'other/data': '', private: '' });
    const box = { main: 'main.js', files: { '/etc/app/key': '' } };
    const runIn = async (folder) => {
      const temporary = makeFolder('image');
      const top = join(temporary, folder);
      for (const [path, text] of Object.entries(texts)) {
        mkdirSync(dirname(join(top, path)), { recursive: true });
        writeFileSync(join(top, path), text);
      }
      mkdirSync(join(top, 'repo/node_modules'));
      symlinkSync('../../other', join(top, 'repo/node_modules/linked'));
      symlinkSync('../lib', join(top, 'repo/node_modules/lib'));
      const { lines, digest } = await simulate(join(top, 'repo/app'), { box });
      rmSync(temporary, { recursive: true });
      return [JSON.parse(lines()[0]), digest];
    };
    const one = await runIn('here');
    expect(one[0].slice(0, 2)).toEqual([
      [true, true, false],
      'app dev etc home mnt opt other root run srv tmp usr var'.split(' '),
    ]);
    expect(await runIn('some/other/place')).toEqual(one);
  });
});

describe('a crash', () => {
  test('leaves a state that the synced calls and some others explain @slow', () =>
    fc.assert(crashStatesAreExplained, { numRuns: 30 }));

  test('keeps new files that were written with flush or O_SYNC', async () => {
    const write = async ({ fs }) => {
      fs.mkdirSync('in');
      fs.writeFileSync('in/1', 'x', { flush: true });
      fs.appendFileSync('in/2', 'x', { flush: true });
      await fs.promises.writeFile('in/3', 'x', { flush: true });
      fs.createWriteStream('in/4', { flush: true }).end('x');
      fs.appendFileSync('in/5', 'x', { flag: 'as' });
      await fs.promises.appendFile('in/6', 'x', { flag: 'as' });
      fs.writeFileSync('in/7', 'x');
    };
    const { last } = await perform(write, ({ read }) => [1, 2, 3, 4, 5, 6, 7].map((n) => read(`in/${n}`)), NOTHING);
    expect(last).toEqual(['x', 'x', 'x', 'x', 'x', 'x', null]);
  });

  test('loses, tears and reorders the writes to a file that was not synced @slow', async () => {
    const write = ({ fs, sync }) => {
      fs.writeFileSync('data', '', { flush: true });
      for (const text of ['aaaaaaaa', 'bbbbbbbb']) fs.appendFileSync('data', text);
      fs.writeFileSync('other', 'x', { flush: true });
      sync('.');
    };
    const found = [...(await outcomes(write, ({ read }) => read('data'), {}, 30))];
    expect(found).toEqual(expect.arrayContaining(['', `${'\0'.repeat(8)}bbbbbbbb`]));
    expect(found.some(({ length }) => length % 8 !== 0)).toBe(true);
  });

  test('undoes a rename unless its directory was synced', async () => {
    const replace = ({ fs, sync }) => {
      for (const folder of ['synced', 'unsynced']) {
        fs.mkdirSync(folder);
        fs.writeFileSync(`${folder}/state`, 'old', { flush: true });
        fs.writeFileSync(`${folder}/next`, 'new', { flush: true });
        fs.renameSync(`${folder}/next`, `${folder}/state`);
        sync(`${folder}/state`);
      }
      sync('synced');
    };
    const { last } = await perform(replace, ({ read }) => [read('synced/state'), read('unsynced/state')], NOTHING);
    expect(last).toEqual(['new', 'old']);
  });

  test('keeps synced links, modes and removals of project files', async () => {
    const change = ({ fs, sync }) => {
      fs.unlinkSync('shipped.txt');
      const fd = fs.openSync('first', 'w', 0o640);
      fs.renameSync('first', 'second');
      fs.writeSync(fd, 'text');
      fs.symlinkSync('second', 'soft');
      fs.linkSync('second', 'hard');
      fs.fsyncSync(fd);
      sync('.');
    };
    const look = ({ fs, read }) => [...['shipped.txt', 'first', 'soft', 'hard'].map(read), fs.statSync('hard').mode];
    const { last, files } = await perform(change, look, NOTHING);
    expect(last).toEqual([null, null, 'text', 'text', 0o100640]);
    expect(files).toEqual({ second: 4, hard: 4 });
  });

  test('during fsyncSync loses the calls that follow it in the same callback', async () => {
    const replace = ({ fs }) => {
      fs.writeFileSync('next', 'complete', { flush: true });
      fs.renameSync('next', 'state');
    };
    const faults = [{ kind: 'disk-slow', at: '0s', for: '1s', factor: 1_000_000 }];
    expect(await outcomes(replace, ({ read }) => read('state'), { faults })).toEqual(new Set([null]));
  });
});

describe('disk faults', () => {
  const during = (kind) => ({ faults: [{ kind, at: '100ms', for: '100ms' }], ...NOTHING });
  const saveLater = async ({ fs, sleep }) => {
    await sleep(150);
    fs.writeFileSync('file', 'saved', { flush: true });
  };
  const load = ({ read }) => read('file');

  test('a full disk rejects new pages and directories, but not removals', async () => {
    const use = async ({ fs, sleep, codeOf }) => {
      await sleep(150);
      const tries = [() => fs.appendFileSync('shipped.txt', 'x'.repeat(4096)), () => fs.promises.mkdir('new')];
      return [...(await Promise.all(tries.map(codeOf))), fs.statfsSync('.').bfree, fs.unlinkSync('shipped.txt')];
    };
    expect((await perform(use, undefined, during('disk-full'))).first).toEqual(['ENOSPC', 'ENOSPC', 0, null]);
  });

  test('a failed fsync is reported, and only writing the data again makes it durable', async () => {
    const use = async ({ fs, sleep, sync, codeOf }) => {
      await sleep(150);
      const codes = [
        await codeOf(() => fs.writeFileSync('retried', 'x', { flush: true })),
        await codeOf(() => fs.promises.writeFile('rewritten', 'x', { flush: true })),
      ];
      await sleep(100);
      sync('retried');
      fs.writeFileSync('rewritten', 'x', { flush: true });
      return codes;
    };
    const { first, last } = await perform(
      use,
      ({ read }) => [read('retried'), read('rewritten')],
      during('fsync-fail'),
    );
    expect([first, last]).toEqual([
      ['EIO', 'EIO'],
      ['', 'x'],
    ]);
  });

  test('unsynced data that is 40 s old survives a crash', async () => {
    const box = {
      main: 'script.mjs',
      args: [String(({ fs }) => fs.writeFileSync('a', 'old')), String(({ read }) => read('a'))],
      node: { disk: NOTHING },
    };
    const { lines } = await simulate(FOLDER, { box }, { duration: '41s', faults: [{ ...CRASH, at: '40s' }] });
    expect(JSON.parse(lines().at(-1))).toBe('old');
  });

  // Linux: Documentation/filesystems/vfs.rst, "Handling errors during writeback".
  test('a failed fsync is reported once to each descriptor that had the file open', async () => {
    const use = async ({ fs, sleep, codeOf, read }) => {
      const [writer, other, unrelated] = ['log', 'log', 'unrelated'].map((name) => fs.openSync(name, 'a'));
      const handle = await fs.promises.open('log');
      const syncs = (...fds) => Promise.all(fds.map((fd) => codeOf(() => fs.fsyncSync(fd))));
      await sleep(150);
      fs.writeSync(writer, 'cached');
      const failed = await syncs(writer);
      await sleep(100);
      failed.push(...(await syncs(other)), await codeOf(() => handle.datasync()));
      const later = await syncs(writer, other, handle.fd, unrelated, fs.openSync('log'));
      return [failed, later.includes('EIO'), read('log')];
    };
    const { first } = await perform(use, undefined, during('fsync-fail'));
    expect(first).toEqual([['EIO', 'EIO', 'EIO'], false, 'cached']);
  });

  test('lost writes and a wipe lose synced data', async () => {
    expect((await perform(saveLater, load, during('lost-writes'))).last).toBeNull();
    expect((await perform(saveLater, load, { faults: [{ kind: 'wipe', at: '1500ms', for: '1ms' }] })).last).toBeNull();
  });

  test('bit rot changes synced data', async () => {
    const save = ({ fs }) => fs.writeFileSync('shipped.txt', 'saved', { flag: 'r+', flush: true });
    const faults = [{ kind: 'bit-rot', at: '500ms', probability: 1 }];
    const { last } = await perform(save, ({ read }) => read('shipped.txt'), { faults });
    expect([...'savedthe project\n'].filter((letter, i) => letter !== last[i])).toHaveLength(1);
  });

  test('a kill of the process loses nothing', async () => {
    const faults = [{ kind: 'kill', node: 'box', at: '1s', for: '100ms' }];
    const args = [({ fs }) => fs.writeFileSync('file', 'cached'), load].map(String);
    const { lines } = await simulate(FOLDER, { box: { main: 'script.mjs', args } }, { faults });
    expect(lines().at(-1)).toBe('"cached"');
  });
});

test.each([
  ['34s', false],
  ['36s', true],
])('after a crash at %s, a file that was written at the start and never synced exists: %s', async (at, exists) => {
  const args = [String(({ fs }) => fs.writeFileSync('old', 'x')), String(({ fs }) => fs.existsSync('old'))];
  const box = { main: 'script.mjs', args, node: { disk: NOTHING } };
  const { lines } = await simulate(FOLDER, { box }, { duration: '40s', faults: [{ ...CRASH, at }] });
  expect(JSON.parse(lines().at(-1))).toBe(exists);
});
