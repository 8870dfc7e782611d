/** Performs the sequence in its first argument with the umask in its second, and publishes the results. */
import { perform } from './perform.mjs';

process.umask(Number(process.argv[3]));
const text = perform('/srv/base', JSON.parse(process.argv[2]));
globalThis.orrery.publish({ text });
