/**
 * Saves a data folder in memory and restores it. A template database would be simpler, but OIDs and transaction ids would
 * keep counting from run to run.
 */
import { chownSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import type { Owner } from './cluster.ts';

/** The entries of a folder by name. */
export type Image = ReadonlyMap<string, Buffer | Image>;

/** The modification time of a file that equals its image, in seconds. Any write replaces it. */
const UNCHANGED = 1;

const isUnchanged = (path: string): boolean =>
  lstatSync(path, { throwIfNoEntry: false })?.mtimeMs === UNCHANGED * 1_000;

/** Unchanged files share their contents with `base`, from which the folder was restored. */
export function saveImage(folder: string, base?: Image): Image {
  return new Map(
    readdirSync(folder, { withFileTypes: true }).map((entry): [string, Buffer | Image] => {
      const path = `${folder}/${entry.name}`;
      const known = base?.get(entry.name);
      if (entry.isDirectory()) return [entry.name, saveImage(path, known as Image | undefined)];
      if (known !== undefined && isUnchanged(path)) return [entry.name, known];
      utimesSync(path, UNCHANGED, UNCHANGED);
      return [entry.name, readFileSync(path)];
    }),
  );
}

/** Writes only the files that have changed since the folder was saved as this image, or restored from it. */
export function restoreImage(folder: string, image: Image, owner: Owner | undefined): void {
  if (mkdirSync(folder, { recursive: true, mode: 0o700 }) !== undefined) giveTo(owner, folder);
  for (const name of readdirSync(folder)) if (!image.has(name)) rmSync(`${folder}/${name}`, { recursive: true });
  for (const [name, content] of image) {
    const path = `${folder}/${name}`;
    if (!Buffer.isBuffer(content)) restoreImage(path, content, owner);
    else if (!isUnchanged(path)) {
      writeOwned(path, content, owner);
      utimesSync(path, UNCHANGED, UNCHANGED);
    }
  }
}

export function writeOwned(path: string, content: Buffer | string, owner: Owner | undefined): void {
  writeFileSync(path, content, { mode: 0o600 });
  giveTo(owner, path);
}

function giveTo(owner: Owner | undefined, path: string): void {
  if (owner !== undefined) chownSync(path, owner.uid, owner.gid);
}
