/** Prints the file, writes one durable line, and starts another. */
import fs from 'node:fs';

const file = fs.openSync('journal.txt', 'a');
console.log(fs.readFileSync('journal.txt', 'utf8').split('synced').length - 1);
fs.writeSync(file, 'synced\n');
fs.fsync(file, () => fs.writeSync(file, 'begun\n'));
