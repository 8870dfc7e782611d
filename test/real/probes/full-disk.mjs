/** Uses the folder of the first argument while its disk is full. With `fill`, it fills the disk itself; otherwise a fault does. */
import fs from 'node:fs';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const [folder, fills] = process.argv.slice(2);
const bytes = (length) => Buffer.alloc(length, 'b');
const update = (path) => fs.openSync(path, 'r+');
const append = (path) => fs.openSync(path, 'a');

/** Each case gets a file of 6,000 bytes. */
const CASES = {
  overwrite: (path) => fs.writeSync(update(path), bytes(5000), 0, 5000, 500),
  'overwrite and sync': (path) => fs.writeFileSync(path, 'b', { flag: 'r+', flush: true }),
  'append within the last page': (path) => fs.appendFileSync(path, bytes(2192)),
  'short write': (path) => fs.writeSync(append(path), bytes(3000)),
  'short writev': (path) => fs.writevSync(append(path), [bytes(2000), bytes(2000)]),
  'write after a short write'(path) {
    const fd = update(path);
    fs.writeSync(fd, bytes(9000));
    fs.writeSync(fd, 'b');
  },
  'append a buffer': (path) => fs.appendFileSync(path, bytes(3000)),
  'append a string': (path) => fs.appendFileSync(path, 'b'.repeat(3000)),
  'append with a promise': (path) => fs.promises.appendFile(path, bytes(3000)),
  'append with a callback': (path) =>
    new Promise((done) => fs.appendFile(path, bytes(3000), (error) => done(error?.code))),
  'append with a stream': (path) => finished(fs.createWriteStream(path, { flags: 'a' }).end(bytes(3000))),
  extend: (path) => fs.truncateSync(path, 50_000),
  'write into a hole'(path) {
    fs.truncateSync(path, 50_000);
    fs.writeSync(update(path), 'b', 20_000);
  },
  'new empty file': (path) => fs.writeFileSync(`${path}.new`, '', { flag: 'wx' }),
  'new file with data': (path) => fs.writeFileSync(`${path}.new`, 'b'),
  copy: (path) => fs.copyFileSync(path, `${path}.new`),
  rename: (path) => fs.renameSync(path, `${path}.new`),
  'hard link': (path) => fs.linkSync(path, `${path}.new`),
  'symbolic link': (path) => fs.symlinkSync(path, `${path}.new`),
  'long symbolic link': (path) => fs.symlinkSync('b'.repeat(200), `${path}.new`),
  'free blocks': (path) => fs.statfsSync(path).bavail,
  remove: (path) => fs.unlinkSync(path),
};

async function outcomeOf(work) {
  try {
    return (await work()) ?? 'ok';
  } catch (error) {
    return error.code;
  }
}

function contentOf(path) {
  if (!fs.existsSync(path)) return 'missing';
  const text = fs.readFileSync(path, 'latin1');
  return `${text.length} bytes (${text.split('b').length - 1} new)`;
}

process.chdir(folder);
for (const name of Object.keys(CASES)) fs.writeFileSync(name, 'a'.repeat(6000));
await outcomeOf(() => (fills ? fs.writeFileSync('filler', bytes(2 ** 21)) : sleep(2000)));
for (const [name, work] of Object.entries(CASES))
  console.log(
    `${name}: ${await outcomeOf(() => work(name))}; ${contentOf(name)}; second file ${contentOf(`${name}.new`)}`,
  );
await (fills ? fs.promises.unlink('filler') : sleep(2000));
console.log(`with space again: ${fs.writeSync(append('short write'), bytes(3000))}; ${contentOf('short write')}`);
