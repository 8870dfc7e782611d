const { setTimeout: sleep } = require('node:timers/promises');
const Queue = require('bull');

const log = (error) => console.log(error.message);
const queue = new Queue('invoices', 6379, 'store').on('error', log);
// Both versions have another bug: a lost connection to Redis causes an unhandled rejection.
process.on('unhandledRejection', log);

queue.process(async (job) => {
  // A job that stalls may run twice, but Bull then makes it active again.
  if (job.returnvalue && !(await job.isActive()))
    orrery.publish({ wrong: `job ${job.jobId} started again after it had completed` });
  await orrery.operation({ f: 'send', input: job.jobId }, () => sleep(200));
  return 'sent';
});
