// Adds a job each second, which a worker in the same process counts.
const { Queue, Worker } = require('bullmq');
const Redis = require('ioredis');

const connection = { host: 'service' };
const queue = new Queue('mail', { connection });
const client = new Redis(connection);
new Worker('mail', async ({ id }) => console.log(`job ${id} is number ${await client.incr('done')}`), { connection });
setInterval(() => queue.add('send', { to: 'ann' }), 1000);
