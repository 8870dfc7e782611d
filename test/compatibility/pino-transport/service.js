/** Logs regularly to its output and to a file, through a worker thread. */
import { existsSync, readFileSync } from 'node:fs';
import pino from 'pino';

const LOG = 'service.log';
if (existsSync(LOG)) console.log(`found ${readFileSync(LOG, 'utf8').split('\n').length - 1} lines`);
const targets = [
  { target: 'pino-pretty', options: { colorize: false, ignore: 'pid' } },
  { target: 'pino/file', options: { destination: LOG, fsync: true } },
];
const logger = pino({ transport: { targets } });
let count = 0;
logger.info('started');
setInterval(() => logger.info(`tick ${++count}`), 900);
