/** Node's `fs`. */
import type { Feature, Thread } from '../runtime/thread.ts';
import type { Files } from './disk.ts';

export const filesFeature = (_thread: Thread, files: Files): Feature => ({
  modules: { fs: () => files.fs, 'fs/promises': () => files.fs.promises },
});
