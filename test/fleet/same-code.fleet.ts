/** Shards, fleets and resumed searches of programs, in folders with the same and with other code. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { Member } from '../../bench/fleet/member.ts';
import { Redis } from '../../bench/fleet/redis.ts';
import { temporaryProjects } from '../programs/project.ts';
import { SCRIPTED_EXPERIMENTS } from '../support/scripted-experiments.ts';
import { RESTARTS } from './designs.ts';

let redis: Redis;
const members: Member[] = [];
const project = temporaryProjects();
const checkout = (changes = {}) => project({ ...RESTARTS, ...changes });
const EDIT = '// edited';
const SEARCH = ['search', 'restarts.ts', '--seed', 'x', '--strategy', 'random', '--jobs', '1', '--schedules'];

beforeAll(async () => {
  redis = await Redis.begin();
});
afterEach(async () => {
  await Promise.all(members.splice(0).map(stop));
});
afterAll(() => redis.kill());

function member(cwd: string, ...args: string[]): Member {
  const one = new Member(args, cwd, redis.env);
  members.push(one);
  return one;
}

function stop({ process, ended }: Member) {
  process.kill('SIGTERM');
  return ended;
}

const worker = (cwd: string) => member(cwd, 'worker', 'restarts.ts', '--jobs', '1');

test('only a worker with the same programs serves a search', async () => {
  const search = member(checkout(), ...SEARCH, '6', '--fleet');
  await worker(checkout({ 'app.cjs': EDIT, 'package-lock.json': '[]' })).says(
    'different app.cjs, different package-lock.json',
  );
  await worker(checkout({ 'recover.cjs': 'process.exit(1)' })).says('different recover.cjs');
  worker(checkout());
  expect(await search.ended).toBe(0);
  expect(search.err).toContain('different recover.cjs');
});

test.each(['app.cjs', 'recover.cjs'])('a resumed search finds a bug that was added to %s @long', async (file) => {
  const cwd = checkout();
  const checkpoint = join(cwd, 'orrery-report/restarts-x-random.checkpoint');
  worker(cwd);
  const first = member(cwd, ...SEARCH, '1000000', '--fleet', '--no-shrink');
  while (!existsSync(checkpoint)) await sleep(100);
  await stop(first);
  writeFileSync(join(cwd, file), 'process.exit(1)');
  const second = member(cwd, ...SEARCH, '1000000', '--fleet', '--no-shrink', '--bail');
  expect(await second.ended).toBe(1);
  expect(second.err).toContain(`different ${file}`);
});

test('merge accepts only shards of the same code, from any folder @long', async () => {
  const shard = async (number: number, cwd: string) => {
    await member(cwd, ...SEARCH, '8', '--shard', `${number}/2`).ended;
    return join(cwd, `orrery-report/restarts-x-random-${number}of2.search.json`);
  };
  const here = checkout();
  const first = await shard(1, here);
  const merge = async (second: string) => {
    const merging = member(here, 'merge', first, second);
    return [await merging.ended, merging.err];
  };
  for (const [file, text] of Object.entries({ 'recover.cjs': EDIT, 'length.ts': "export default '5s';" }))
    expect(await merge(await shard(2, checkout({ [file]: text })))).toEqual([2, expect.stringContaining(file)]);
  const same = await shard(2, checkout());
  expect(await merge(same)).toEqual([0, expect.not.stringContaining('different')]);
  writeFileSync(join(here, 'app.cjs'), EDIT);
  expect(await merge(same)).toEqual([2, expect.stringContaining('app.cjs')]);
});

test('experiments have the same results on a fleet @long', async () => {
  const cwd = project({ 'lab.ts': SCRIPTED_EXPERIMENTS, 'app.cjs': 'setInterval(() => {}, 60_000);' });
  const search = async (...flags: string[]) => {
    const one = member(cwd, 'search', 'lab.ts', '--seed', 'x', '--schedules', '1', '--json', ...flags);
    expect(await one.ended).toBe(1);
    return JSON.parse(one.out) as unknown;
  };
  const helper = member(cwd, 'worker', 'lab.ts', '--jobs', '2');
  expect(await search('--fleet')).toEqual(await search('--jobs', '1'));
  expect(helper.err).toContain('task: proof x/x stock');
});

test('a worker without the file of known findings gets them from the search @long', async () => {
  const files = { 'recover.cjs': 'process.exit(1)' };
  const known = '- { scenario: restarts, check: no failure, faults: [crash], reason: T-1 }';
  worker(checkout(files));
  const search = member(checkout({ ...files, 'orrery.known.yaml': known }), ...SEARCH, '6', '--fleet');
  expect(await search.ended).toBe(0);
  expect(await member(checkout(files), ...SEARCH, '6', '--fleet', '--no-shrink').ended).toBe(1);
});
