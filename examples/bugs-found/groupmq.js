import { Queue, Worker } from 'groupmq';
import Redis from 'ioredis';

const log = (error) => console.log(error.message);
const redis = new Redis(process.env.REDIS_URL ?? 'redis://cache', { maxRetriesPerRequest: null }).on('error', log);
const queue = new Queue({ redis, namespace: 'jobs', jobTimeoutMs: 2000 });
export const enqueue = (id) => queue.add({ groupId: `user:${id % 3}`, data: { id }, maxAttempts: 10 });
const options = { queue, stalledInterval: 5000, maxStalledCount: 10, onError: log };
export const handle = (run) => new Worker({ ...options, handler: (job) => run(job.data.id) }).run();
