import Redis from 'ioredis';
import { Queue, Scheduler, Worker } from 'node-resque';

const connection = { redis: new Redis(process.env.REDIS_URL ?? 'redis://cache') };
const recovery = { stuckWorkerTimeout: 30_000, retryStuckJobs: true, leaderLockTimeout: 15 };
const [queue, scheduler] = [new Queue({ connection }), new Scheduler({ connection, ...recovery })];
for (const client of [queue, scheduler]) await client.on('error', console.log).connect();
export const enqueue = (id) => queue.enqueue('jobs', 'run', [id]);
export async function handle(run) {
  const worker = new Worker({ connection, queues: ['jobs'], name: `${crypto.randomUUID()}:1` }, { run });
  await worker.on('error', console.log).connect();
  await Promise.all([worker.start(), scheduler.start()]);
}
