/** Performs a sequence of file system calls below a folder, and returns what each of them returned or threw. */
import fs from 'node:fs';

const summary = (stats) =>
  [stats.mode.toString(8), ...(stats.isDirectory() ? [] : [stats.size, stats.nlink])].join(' ');

function callsIn(base, open) {
  const at = (path) => `${base}/${path}`;
  // This descriptor is not open in any process.
  const fd = (index) => open[index % open.length] ?? 2 ** 30;
  return {
    open: (path, flags, mode) => void open.push(fs.openSync(at(path), flags, mode)),
    close: (index) => fs.closeSync(open.splice(index % open.length, 1)[0] ?? fd(0)),
    write: (index, text, times, position) => fs.writeSync(fd(index), text.repeat(times), position),
    read(index, length, position) {
      const bytes = Buffer.alloc(length, '?');
      return [fs.readSync(fd(index), bytes, 0, length, position), bytes.toString('latin1')];
    },
    ftruncate: (index, size) => fs.ftruncateSync(fd(index), size),
    fstat: (index) => summary(fs.fstatSync(fd(index))),
    writeFile: (path, text, flag) => fs.writeFileSync(at(path), text, { flag }),
    readFile: (path) => fs.readFileSync(at(path), 'utf8'),
    mkdir: (path) => fs.mkdirSync(at(path)),
    mkdirs: (path) => fs.mkdirSync(at(path), { recursive: true })?.slice(base.length),
    rmdir: (path) => fs.rmdirSync(at(path)),
    unlink: (path) => fs.unlinkSync(at(path)),
    rename: (from, to) => fs.renameSync(at(from), at(to)),
    link: (from, to) => fs.linkSync(at(from), at(to)),
    copyFile: (from, to) => fs.copyFileSync(at(from), at(to)),
    symlink: (target, path) => fs.symlinkSync(target, at(path)),
    readlink: (path) => fs.readlinkSync(at(path)),
    realpath: (path) => fs.realpathSync.native(at(path)).slice(base.length),
    readdir: (path) => fs.readdirSync(at(path), { withFileTypes: true }).map((one) => one.name + one.isDirectory()),
    stat: (path) => summary(fs.statSync(at(path))),
    lstat: (path) => summary(fs.lstatSync(at(path))),
    chmod: (path, mode) => fs.chmodSync(at(path), mode),
    access: (path, mode) => fs.accessSync(at(path), mode),
    utimes: (path, time) => (fs.utimesSync(at(path), time, time), fs.statSync(at(path)).mtimeMs),
  };
}

function treeOf(path) {
  const stats = fs.lstatSync(path);
  if (stats.isSymbolicLink()) return fs.readlinkSync(path);
  fs.chmodSync(path, 0o700);
  if (stats.isFile()) return [summary(stats), fs.readFileSync(path, 'latin1')];
  return [summary(stats), ...fs.readdirSync(path).map((name) => [name, treeOf(`${path}/${name}`)])];
}

export function perform(base, sequence) {
  fs.mkdirSync(base);
  const open = [];
  const calls = callsIn(base, open);
  const results = sequence.map(([name, ...args]) => {
    try {
      return [name, calls[name](...args)];
    } catch (error) {
      return [name, `${error.code} ${error.syscall}`];
    }
  });
  for (const fd of open) fs.closeSync(fd);
  return JSON.stringify([...results, treeOf(base)]);
}
