const { setTimeout: sleep } = require('node:timers/promises');
const { Worker } = require('bullmq');

const log = (error) => console.log(error.message);
const connection = { host: 'store', keepAlive: 5000 };
const options = { connection, concurrency: 2, lockDuration: 2000, stalledInterval: 1000 };
const work = (f, ms) => (job) => orrery.operation({ f, input: job.id }, () => sleep(ms * (0.5 + Math.random())));

new Worker('clips', work('render', 1500), options).on('error', log);
new Worker('films', work('join', 200), options).on('error', log);
