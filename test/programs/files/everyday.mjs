/** Prints the results of everyday uses of `fs`, which are the same in plain Node. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';

const folder = fs.mkdtempSync(`${os.tmpdir()}/everyday-`);
process.chdir(folder);

const USES = {
  'descriptor 1': () => [...Buffer.from('né\n')].map((byte) => fs.writeSync(1, Buffer.of(byte))),
  'copy of the module': () => typeof Object.defineProperties({}, Object.getOwnPropertyDescriptors(fs)).ReadStream,
  'null device': () => [fs.writeFileSync('/dev/null', 'x'), fs.readFileSync('/dev/null', 'utf8')],
  async 'zero device'() {
    await using file = await fs.promises.open('/dev/zero');
    return (await file.read(Buffer.from('ab'), 0, 2)).buffer;
  },
  'private file': () => (fs.writeFileSync('key', 'one\ntwo', { mode: 0o600 }), fs.readFileSync('key', 'utf8')),
  'read-only descriptor': () => fs.writeSync(fs.openSync('key', 'r'), 'x'),
  'missing file': () => fs.promises.rename('missing', 'other'),
  'modification time': () => Math.abs(Date.now() - fs.statSync('key').mtimeMs) < 60_000,
  'promisified exists': () => promisify(fs.exists)('key'),
  statfs: () => fs.statfsSync('.').bavail > 0,
  realpath: () => (fs.symlinkSync('key', 'alias'), fs.realpathSync('alias') === fs.realpathSync.native('key')),
  async lines() {
    const lines = [];
    for await (const line of (await fs.promises.open('key')).readLines()) lines.push(line);
    return lines;
  },
  stream: () => text(fs.createReadStream('key', { start: 4 })),
  async 'web stream'() {
    const file = await fs.promises.open('key');
    let length = 0;
    for await (const chunk of file.readableWebStream()) length += chunk.byteLength;
    await file.close();
    return length;
  },
  blob: async () => (await fs.openAsBlob('key')).text(),
  async 'copy of a tree'() {
    fs.mkdirSync('tree/inner', { recursive: true });
    fs.writeFileSync('tree/inner/leaf', '');
    fs.cpSync('tree', 'second', { recursive: true });
    await fs.promises.cp('second', 'third', { recursive: true });
    return [fs.opendirSync('third').readSync().name, fs.readdirSync('third', { recursive: true })];
  },
  'rename onto a full directory': () => fs.renameSync('second', 'third'),
  async watch() {
    const watcher = fs.watch('tree');
    fs.renameSync('alias', 'tree/alias');
    const event = await once(watcher, 'change');
    watcher.close();
    return event;
  },
  async watchFile() {
    const timer = setInterval(() => fs.appendFileSync('key', '.'), 10);
    const [now, before] = await once(
      fs.watchFile('key', { interval: 5 }, () => {}),
      'change',
    );
    fs.unwatchFile('key');
    clearInterval(timer);
    return now.ino === before.ino;
  },
  context() {
    const storage = new AsyncLocalStorage();
    return new Promise((done) => storage.run('kept', () => fs.readFile('key', () => done(storage.getStore()))));
  },
};

for (const [name, use] of Object.entries(USES)) {
  const result = await (async () => use())().catch((error) => error.message);
  fs.writeSync(1, `${name}: ${JSON.stringify(result)}\n`);
}
fs.rmSync(folder, { recursive: true });
fs.writeSync(1, `removed: ${!fs.existsSync(folder)}\n`);
