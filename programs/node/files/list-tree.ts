/** The recursive `fs.readdir`, which is native code in newer releases of Node. */
import { attempt, type Path } from '../../os/files/errno.ts';
import { Directory } from '../../os/files/inode.ts';
import { bytesOf, encode } from '../../os/files/names.ts';
import type { SystemCalls } from '../../os/files/system-calls.ts';
import { direntTypeOf } from './stats.ts';

/** Lists breadth first, and follows symbolic links. With types, it also returns the directories and their sizes. */
export function listTree(calls: SystemCalls, root: Path, encoding: unknown, withTypes: boolean): readonly unknown[] {
  const pathOf = (relative: string): Path => Buffer.from(`${bytesOf(root)}/${relative}`, 'latin1');
  const names: unknown[] = [];
  const types: number[] = [];
  const counts: number[] = [];
  const directories: string[] = [''];
  for (const directory of directories) {
    const entries = calls.opendir(directory === '' ? root : pathOf(directory)).sorted();
    counts.push(entries.length);
    for (const [name, type] of entries) {
      const relative = directory === '' ? name : `${directory}/${name}`;
      names.push(encode(withTypes ? name : relative, encoding));
      types.push(direntTypeOf(type));
      if (attempt(() => calls.find(pathOf(relative))) instanceof Directory) directories.push(relative);
    }
  }
  return withTypes ? [names, types, counts, directories.map((one) => encode(one, encoding))] : names;
}
