/**
 * At its first boot, performs the steps in its argument and publishes their effects by inode number. After a reboot,
 * publishes the tree that it finds.
 */
import fs from 'node:fs';
import { basename, dirname } from 'node:path';

process.chdir('/srv');
const inode = (path) => fs.statSync(path).ino;
const place = (path) => `${inode(dirname(path))}/${basename(path)}`;
const treeOf = (folder) =>
  fs.readdirSync(folder).flatMap((name) => {
    const path = `${folder}/${name}`;
    const entry = { place: place(path), inode: inode(path) };
    return fs.statSync(path).isFile()
      ? [{ ...entry, text: fs.readFileSync(path, 'latin1') }]
      : [entry, ...treeOf(path)];
  });

async function using(path, flags, use) {
  const fd = fs.openSync(path, flags);
  await use(fd);
  fs.closeSync(fd);
  return inode(path);
}

const STEPS = {
  create: async (path) => ({ isNew: true, inode: await using(path, 'wx', () => {}), to: place(path) }),
  mkdir: (path) => (fs.mkdirSync(path), { isNew: true, inode: inode(path), to: place(path) }),
  link: (from, to) => (fs.linkSync(from, to), { inode: inode(to), to: place(to) }),
  rename(from, to) {
    if (fs.existsSync(to) && inode(to) === inode(from)) return undefined;
    const effect = { inode: inode(from), from: place(from), to: place(to) };
    fs.renameSync(from, to);
    return effect;
  },
  remove(path) {
    const effect = { inode: inode(path), from: place(path) };
    (fs.statSync(path).isFile() ? fs.unlinkSync : fs.rmdirSync)(path);
    return effect;
  },
  write: async (path, at, text) => ({ inode: await using(path, 'r+', (fd) => fs.writeSync(fd, text, at)), at, text }),
  truncate: (path, size) => (fs.truncateSync(path, size), { inode: inode(path), size }),
  fsyncSync: async (path) => ({ inode: await using(path, 'r', fs.fsyncSync), isSync: true }),
  fsync: async (path) => ({
    inode: await using(path, 'r', (fd) => new Promise((done) => fs.fsync(fd, done))),
    isSync: true,
  }),
};

if (Date.now() - Date.UTC(2030, 0) > 500) globalThis.orrery.publish({ tree: treeOf('.') });
else {
  const effects = [];
  for (const [name, ...args] of JSON.parse(process.argv[2])) {
    try {
      effects.push(await STEPS[name](...args));
    } catch (error) {
      if (error.syscall === undefined) throw error;
    }
  }
  globalThis.orrery.publish({ effects: effects.filter(Boolean), root: inode('.') });
}
setInterval(() => {}, 60_000);
