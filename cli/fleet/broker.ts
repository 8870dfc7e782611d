/** The fleet's message broker: durable BullMQ queues on Redis or PostgreSQL. */
import type * as Bullmq from 'bullmq';
import type { Processor, Queue, QueueEvents, Worker, WorkerOptions } from 'bullmq';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import type { FleetAddress, RedisAddress } from './address.ts';
import { BrokerWarnings, type ErrorEmitter } from './broker-warnings.ts';
import { isSelectError } from './broker-errors.ts';
import { checkVersions } from './packages.ts';

/** The payload of a job: a signed message (signature.ts). */
export interface JobPayload {
  readonly sealed: string;
  /** The heartbeat counter of an announcement. It increases while the coordinator is alive. */
  readonly beat?: number;
}

export interface Broker {
  /** The queue in which workers discover searches. Each search is one job that is never consumed. */
  readonly searches: Queue<JobPayload, string>;
  queue(name: string): Queue<JobPayload, string>;
  /** Subscribes to all past and future events of a queue. */
  events(name: string): QueueEvents;
  worker(
    name: string,
    work: Processor<JobPayload, string>,
    options: Omit<WorkerOptions, 'connection'>,
  ): Worker<JobPayload, string>;
}

/**
 * The number of events that a queue retains for briefly disconnected listeners. Every fourth event holds the result of
 * a whole task, so events take most of the broker's memory.
 */
const EVENTS = 500;

const RETRY_MS = 2_000;

/**
 * Loads the optional peer dependencies that a fleet needs.
 * @throws Exit if they are not installed, or their versions are not supported.
 */
async function packagesFor(kind: 'redis' | 'postgres'): Promise<typeof Bullmq> {
  const driver = kind === 'redis' ? 'ioredis' : 'pg';
  checkVersions(['bullmq', driver]);
  try {
    await import(driver);
    return await import('bullmq');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new Exit(ExitCode.usage, `a fleet on ${NAMES[kind]} needs two more packages: npm install bullmq ${driver}`);
  }
}

const NAMES = { redis: 'Redis', postgres: 'PostgreSQL' } as const;

const connectionTo = (place: FleetAddress['place']) =>
  place.kind === 'postgres'
    ? { connectionString: place.connectionString, migrate: true }
    : {
        ...place.connection,
        maxRetriesPerRequest: null,
        retryStrategy: (times: number) => Math.min(100 * times, RETRY_MS),
      };

/**
 * Makes every Redis connection reconnect when its database cannot be selected. By itself ioredis reports the error, keeps the connection
 * and uses database 0; its `reconnectOnError` option does not apply during the handshake.
 */
async function requireSelectedDatabase({ RedisConnection, createIORedisClient }: typeof Bullmq): Promise<void> {
  const { Redis } = await import('ioredis');
  RedisConnection.clientFactory = (options) => {
    const client = new Redis(options as RedisAddress['connection']);
    client.on('error', (error) => {
      if (isSelectError(error)) client.disconnect(true);
    });
    return createIORedisClient(client);
  };
}

/**
 * Waits until the broker responds.
 * @throws Exit on a permanent error.
 */
export async function openBroker({ place }: FleetAddress, notify: (line: string) => void): Promise<Broker> {
  const bullmq = await packagesFor(place.kind);
  if (place.kind === 'redis') await requireSelectedDatabase(bullmq);
  const { withBackend, createPostgresBackend, createRedisBackend } = bullmq;
  const redis = withBackend(createRedisBackend);
  // Both backends have the same classes and differ only in their connection options.
  const classes = place.kind === 'redis' ? redis : (withBackend(createPostgresBackend) as unknown as typeof redis);
  const connection = connectionTo(place);
  const warnings = new BrokerWarnings(notify);
  const heard = <T extends ErrorEmitter>(made: T): T => {
    made.on('error', (error) => warnings.take(error));
    return made;
  };
  const searches = await warnings.untilReady(() => heard(new classes.Queue('orrery-searches', { connection })));
  return {
    searches,
    queue: (name) => heard(new classes.Queue(name, { connection, streams: { events: { maxLen: EVENTS } } })),
    events: (name) => heard(new classes.QueueEvents(name, { connection, lastEventId: '0' })),
    worker: (name, work, options) => heard(new classes.Worker(name, work, { connection, ...options })),
  };
}
