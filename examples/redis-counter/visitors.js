/**
 * Counts visitors with ioredis. It sends one INCR per visitor, and reads the total after every hundred and at the end.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const VISITORS = 400;

const redis = new Redis({
  host: 'db',
  ...(process.env.RESEND === 'no' ? { autoResendUnfulfilledCommands: false } : {}),
});
redis.on('error', (error) => console.log(`ioredis: ${error.message}`));

for (let visitor = 1; visitor <= VISITORS; visitor++) {
  await redis.incr('visitors').catch((error) => console.log(`visitor ${visitor}: ${error.message}`));
  if (visitor % 100 === 0)
    await redis.get('visitors').catch((error) => console.log(`reading the total failed: ${error.message}`));
  await sleep(5);
}
console.log(`${VISITORS} visitors came, ${await redis.get('visitors')} were counted`);
