/** How a coordinator reads the outcome of a task from each broker, and which Redis database a fleet uses. */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { UnrecoverableError } from 'bullmq';
import { Redis as Client } from 'ioredis';
import { Member } from '../../bench/fleet/member.ts';
import { Redis } from '../../bench/fleet/redis.ts';
import { fleetAddress, type RedisAddress } from '../../cli/fleet/address.ts';
import { searchIdFrom } from '../../cli/fleet/announcer.ts';
import { openBroker, type Broker } from '../../cli/fleet/broker.ts';
import { HANDED_BACK, SURVIVED, signatureContext, queueOf } from '../../cli/fleet/messages.ts';
import { Signer } from '../../cli/fleet/signature.ts';
import { PoisonTask, TaskQueue } from '../../cli/fleet/task-queue.ts';
import { describeIfPresent } from '../support/shared.ts';
import { makeFolder } from '../support/folders.ts';
import { INITDB, startPostgres, type BrokerServer } from './postgres.ts';

const ANSWER = { worker: 'w', threads: 1, result: { kind: 'repeat', done: { digest: 'abc', runs: {} } } };

/** Returns a broker that delivers no events, so that the coordinator has to poll. */
const withoutEvents = (broker: Broker): Broker => ({ ...broker, events: (name) => broker.events(`${name}-unused`) });

/** Runs one task whose first attempts throw `errors`. Returns the result or the coordinator's error. */
async function outcomeAfter(broker: Broker, search: string, errors: Error[]): Promise<unknown> {
  const seal = new Signer('secret');
  const tasks = new TaskQueue({ broker, seal, search, seed: 'x', strategy: 'alternate', notify: () => undefined });
  const worker = broker.worker(
    queueOf(search),
    async (job) => {
      const { id } = job;
      const error = errors.shift();
      if (error?.cause === SURVIVED) await job.updateProgress(SURVIVED);
      if (error !== undefined) throw error;
      return seal.close(signatureContext(search, id, 'answer'), ANSWER);
    },
    {},
  );
  try {
    return await tasks.ask({ kind: 'repeat', index: 3 }, new AbortController().signal);
  } catch (error) {
    return error;
  } finally {
    await worker.close();
    await tasks.end();
  }
}

const handBacks = (length: number): Error[] => Array.from({ length }, () => new Error(HANDED_BACK));

function describeOutcomes(start: () => Promise<BrokerServer>): void {
  let server: BrokerServer;
  let broker: Broker;
  beforeAll(async () => {
    server = await start();
    broker = await openBroker(fleetAddress(server.env), () => undefined);
  });
  afterAll(async () => {
    await broker.searches.close();
    await server.kill();
  });

  test('a search can be announced when its random bytes are all decimal digits', async () => {
    const jobId = searchIdFrom(Buffer.from('123456789012', 'hex'));
    await broker.searches.add('search', { sealed: '' }, { jobId });
    expect(await broker.searches.getJob(jobId)).toBeDefined();
  });

  test.each(['events', 'polling'])('a failed task is a finding only if its workers died: %s', async (by) => {
    const used = by === 'events' ? broker : withoutEvents(broker);
    const stalled = new UnrecoverableError('job stalled more than allowable limit');
    const unlocked = Object.assign(new UnrecoverableError(stalled.message), { cause: SURVIVED });
    const outcomes = await Promise.all([
      outcomeAfter(used, `${by}-once`, handBacks(1)),
      outcomeAfter(used, `${by}-often`, handBacks(51)),
      outcomeAfter(used, `${by}-stalled`, [...handBacks(1), stalled]),
      outcomeAfter(used, `${by}-unlocked`, [unlocked]),
      outcomeAfter(used, `${by}-unlocked-stalled`, [unlocked, stalled]),
    ]);
    expect(outcomes).toEqual([ANSWER, ANSWER, expect.any(PoisonTask), ANSWER, expect.any(PoisonTask)]);
  });
}

describe('Redis', () => describeOutcomes(() => Redis.begin()));
describeIfPresent(INITDB, 'PostgreSQL', () => describeOutcomes(startPostgres));

describe('a Redis database that does not exist', () => {
  const folder = makeFolder('database');
  let redis: Redis;
  beforeAll(async () => {
    redis = await Redis.begin();
  });
  afterAll(async () => {
    await redis.kill();
    rmSync(folder, { recursive: true, force: true });
  });

  const envFor = (db: string): Record<string, string> => ({
    ...redis.env,
    ORRERY_FLEET_URL: `${redis.env['ORRERY_FLEET_URL']}/${db}`,
  });

  async function keysInDatabaseZero(): Promise<string[]> {
    const { host, port, password } = (fleetAddress(redis.env).place as RedisAddress).connection;
    const client = new Client({ host, port, password });
    const keys = await client.keys('*');
    await client.quit();
    return keys;
  }

  test.each([
    ['16', ['worker']],
    ['16', ['search', 'split-brain', '--fleet']],
    ['99999999999999999999999', ['worker']],
    ['?db=16', ['worker']],
  ])('is rejected with exit code 2: /%s, %j', async (db, args) => {
    const member = new Member(args, folder, envFor(db));
    const timer = setTimeout(() => member.process.kill('SIGKILL'), 30_000);
    expect(await member.ended).toBe(2);
    clearTimeout(timer);
    expect(member.err).toMatch(/database/);
    expect(await keysInDatabaseZero()).toEqual([]);
  });

  test('is not replaced by database 0 when Redis restarts with fewer databases', async () => {
    const reports = new EventTarget();
    const broker = await openBroker(fleetAddress(envFor('9')), (line) => {
      if (line.includes('database')) reports.dispatchEvent(new Event('missing'));
    });
    await redis.kill();
    const added = broker.searches.add('search', { sealed: '' }, { jobId: 'one' });
    await Promise.all([once(reports, 'missing'), redis.start({ databases: 4 })]);
    expect(await keysInDatabaseZero()).toEqual([]);
    await redis.kill();
    await redis.start();
    await added;
    expect(await broker.searches.getJob('one')).toBeDefined();
    expect(await keysInDatabaseZero()).toEqual([]);
    await broker.searches.close();
  });
});
