/** Lists the attributes of a file in the order of libuv's `stat`. */
import { PAGE } from './content.ts';
import { Directory, Type, type Inode } from './inode.ts';

const DEVICE = 2049;
const SECTOR = 512;

function timeOf(micros: number): readonly number[] {
  const seconds = Math.floor(micros / 1e6);
  return [seconds, (micros - seconds * 1e6) * 1_000];
}

function linkCountOf(node: Inode): number {
  if (!(node instanceof Directory)) return node.type === Type.file || node.type === Type.link ? node.links.length : 1;
  if (node.links.length === 0 && node.key !== '/') return 0;
  let count = 2;
  for (const { type } of node.entries.values()) if (type === Type.directory) count++;
  return count;
}

export function statFieldsOf(node: Inode): readonly number[] {
  const { mode, uid, gid, content, type } = node;
  const isDirectory = type === Type.directory;
  const size = isDirectory ? PAGE : type === Type.link ? node.target.length : content.size;
  const blocks = (isDirectory ? 1 : content.allocated) * (PAGE / SECTOR);
  const times = [node.atime, node.mtime, node.ctime, node.birthtime].flatMap(timeOf);
  return [DEVICE, mode, linkCountOf(node), uid, gid, 0, PAGE, node.number, size, blocks, ...times];
}
