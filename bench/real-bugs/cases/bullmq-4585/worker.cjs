const { Queue, Worker } = require('bullmq');

const log = (error) => console.log(error.message);
// BullMQ's default delay between reconnections grows to 20 s, which is longer than the run's quiet time.
const connection = { host: 'store', keepAlive: 5000, retryStrategy: () => 1000 };
const queue = new Queue('mail', { connection }).on('error', log);
const send = (job) => orrery.operation({ f: 'send', input: job.id }, async () => {});
new Worker('mail', send, { connection }).on('error', log);

setInterval(() => queue.add('digest', {}, { removeOnComplete: true }).catch(log), 4000);
