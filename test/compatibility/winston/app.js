import { existsSync, readFileSync } from 'node:fs';
import winston from 'winston';

const { format, transports } = winston;
const LOG = 'logs/app.log';
const logger = winston.createLogger({
  format: format.combine(format.timestamp(), format.json()),
  transports: [new transports.Console(), new transports.File({ filename: LOG })],
});

logger.info('started');
setTimeout(
  () => logger.warn('read', { lines: existsSync(LOG) ? readFileSync(LOG, 'utf8').split('\n').length - 1 : 0 }),
  500,
);
setInterval(() => logger.debug('hidden'), 1000);
