/** Distributed searches through a real Redis server, with separate processes that are killed during the search. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { fleetAddress } from '../../cli/fleet/address.ts';
import { openBroker } from '../../cli/fleet/broker.ts';
import { signatureContext, queueOf } from '../../cli/fleet/messages.ts';
import { Signer } from '../../cli/fleet/signature.ts';
import { TaskQueue } from '../../cli/fleet/task-queue.ts';
import { makeFolder } from '../support/folders.ts';
import { BEATS, HASTY_STORE } from './designs.ts';
import { Member } from '../../bench/fleet/member.ts';
import { Redis } from '../../bench/fleet/redis.ts';

let redis: Redis;
const folder = makeFolder('fleet');
const members: Member[] = [];

beforeAll(async () => {
  redis = await Redis.begin();
});
afterAll(async () => {
  for (const { process } of members) process.kill('SIGKILL');
  await Promise.all(members.map(({ ended }) => ended));
  await redis.kill();
  rmSync(folder, { recursive: true, force: true });
});

/** Creates a folder with the scenarios, like a checkout on a separate machine. */
function checkout(name: string): string {
  const path = join(folder, name);
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, 'hasty-store.ts'), HASTY_STORE);
  writeFileSync(join(path, 'beats.ts'), BEATS);
  return path;
}

function member(cwd: string, ...args: string[]): Member {
  const one = new Member(args, cwd, redis.env);
  members.push(one);
  return one;
}

/** Starts a worker in the parent folder, whose path must not appear in the reports. */
function worker(name: string): Member {
  checkout(name);
  return member(folder, 'worker', `${name}/hasty-store.ts`, `${name}/beats.ts`, '--jobs', '1');
}

const search = (design: string, schedules: number): string[] => [
  'search',
  `${design}.ts`,
  '--seed',
  'x',
  '--schedules',
  String(schedules),
  '--budget',
  '40',
  '--profile',
  'crashes',
];

const SLEEP = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';

/** Returns the files that a search wrote, by path. Its checkpoint depends on how the work was divided. */
const written = (cwd: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(join(cwd, 'orrery-report'))
      .filter((name) => !name.endsWith('.checkpoint'))
      .map((name) => [name, readFileSync(join(cwd, 'orrery-report', name), 'utf8')]),
  );

describe('two searches that share a fleet', () => {
  test('report the same as local searches, although a worker and the broker are killed', async () => {
    const designs = [
      ['hasty-store', 60],
      ['beats', 300],
    ] as const;
    const workers = [worker('first'), worker('second')] as const;
    await Promise.all(workers.map((one) => one.says('waiting for searches')));
    const fleet = designs.map(([design, schedules]) =>
      member(checkout(`fleet-${design}`), ...search(design, schedules), '--fleet'),
    );
    await Promise.all(fleet.map((one) => one.says('2 workers')));
    workers[0].process.kill('SIGKILL');
    await redis.kill();
    await redis.start();
    expect(await Promise.all(fleet.map(({ ended }) => ended))).toEqual([1, 1]);
    for (const [i, [design, schedules]] of designs.entries()) {
      const alone = member(checkout(`alone-${design}`), ...search(design, schedules));
      expect(await alone.ended).toBe(1);
      expect(fleet[i]?.out).toBe(alone.out);
      expect(written(join(folder, `fleet-${design}`))).toEqual(written(join(folder, `alone-${design}`)));
    }
    expect(fleet[1]?.out).toMatch(/^ +beats\.ts:\d+: /m);
    for (const { out, err } of members)
      for (const secret of redis.secrets) expect(`${out}${err}`).not.toContain(secret);
  });
});

test('a killed coordinator resumes and reports the same result', async () => {
  const cwd = checkout('killed');
  const args = [...search('beats', 300), '--fleet', '--verbose'];
  const first = member(cwd, ...args);
  while (!existsSync(join(cwd, 'orrery-report/beats-x-crashes.checkpoint'))) await sleep(20);
  first.process.kill('SIGKILL');
  await first.ended;
  const second = member(cwd, ...args);
  expect(await second.ended).toBe(1);
  expect(second.err).toContain('resuming from orrery-report/beats-x-crashes.checkpoint');
  expect(written(cwd)).toEqual(written(join(folder, 'alone-beats')));
});

test('a worker with a different scenario file reports why it does not join', async () => {
  const cwd = checkout('changed');
  writeFileSync(join(cwd, 'beats.ts'), BEATS.replace('10_000', '20_000'));
  const changed = member(cwd, 'worker', 'beats.ts', '--jobs', '1');
  await changed.says('waiting for searches');
  const asked = member(checkout('asked'), ...search('beats', 200), '--fleet');
  await changed.says('skipping the search of beats: different scenario file');
  expect(await asked.ended).toBe(1);
});

test('a pilot run that hangs gives the same finding, with its faults, as on one machine', async () => {
  const hangs = BEATS.replace("role: 'server',", `$& recover() { ${SLEEP}; },`)
    .replace('1e-4', '0')
    .replace('recovery: false,', "$& nemesis: { limits: { families: ['crash'] } },");
  const here = checkout('hangs');
  const alone = checkout('hangs-alone');
  for (const cwd of [here, alone]) writeFileSync(join(cwd, 'beats.ts'), hangs);
  const args = [...search('beats', 4), '--strategy', 'reactive', '--timeout', '2s', '--json'];
  await member(here, 'worker', 'beats.ts', '--jobs', '1').says('waiting for searches');
  const fleet = member(here, ...args, '--fleet');
  const local = member(alone, ...args);
  expect(await Promise.all([fleet.ended, local.ended])).toEqual([1, 1]);
  expect(fleet.out).toBe(local.out);
  expect(JSON.parse(fleet.out).findings).toContainEqual(
    expect.objectContaining({
      property: expect.stringContaining('did not end'),
      schedule: expect.arrayContaining([expect.objectContaining({ kind: 'crash' })]),
    }),
  );
});

test('a forged or corrupt result is rejected, and the task is sent again', async () => {
  const told: string[] = [];
  const address = fleetAddress(redis.env);
  const seal = new Signer(address.secret);
  const broker = await openBroker(address, (line) => void told.push(line));
  const tasks = new TaskQueue({
    broker,
    seal,
    search: 'forged',
    seed: 'x',
    strategy: 'alternate',
    notify: (line) => void told.push(line),
  });
  const answer = { worker: 'w', threads: 1, result: { kind: 'repeat', done: { digest: 'abc', runs: {} } } };
  const forged = [new Signer('guessed').close(signatureContext('forged', 't1', 'answer'), answer), 'text'];
  const worker = broker.worker(
    queueOf('forged'),
    async ({ id }) => forged.shift() ?? seal.close(signatureContext('forged', id, 'answer'), answer),
    {},
  );
  const received = await tasks.ask({ kind: 'repeat', index: 3 }, new AbortController().signal);
  expect(received).toEqual(answer);
  expect(told).toEqual(Array(2).fill('rejected a forged or corrupt result and sent the task again'));
  await worker.close();
  await tasks.end();
  await broker.searches.close();
});
