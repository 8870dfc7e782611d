/** Folders of the host. */
import { dirname } from 'node:path';

/** Returns a folder and all folders above it, nearest first. */
export const foldersFrom = (folder: string): string[] =>
  folder === dirname(folder) ? [folder] : [folder, ...foldersFrom(dirname(folder))];
