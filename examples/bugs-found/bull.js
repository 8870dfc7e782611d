import Queue from 'bull';

const queue = new Queue('jobs', process.env.REDIS_URL ?? 'redis://cache', { settings: { maxStalledCount: 10 } });
queue.on('error', (error) => console.log(error.message));
export const enqueue = (id) => queue.add({ id }, { attempts: 5 });
export const handle = (run) => queue.process((job) => run(job.data.id));
