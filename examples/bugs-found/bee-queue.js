import Queue from 'bee-queue';

const queue = new Queue('jobs', { redis: { url: process.env.REDIS_URL ?? 'redis://cache' } });
queue.on('error', (error) => console.log(error.message));
await queue.ready();
export const enqueue = (id) => queue.createJob({ id }).retries(5).save();
export function handle(run) {
  queue.process((job) => run(job.data.id));
  queue.checkStalledJobs(5000).catch((error) => console.log(error.message));
}
