/** Logs a line and ends in the way that its argument names. */
import { setTimeout as sleep } from 'node:timers/promises';
import pino from 'pino';

const [how] = process.argv.slice(2);
const logger = pino({
  transport: { target: 'pino-pretty', options: { colorize: false, ignore: 'pid,hostname,time' } },
});
if (how !== 'at-once') await sleep(100);
logger.info(how);
if (how === 'throw') throw new Error('failed');
if (how !== 'return') process.exit(4);
