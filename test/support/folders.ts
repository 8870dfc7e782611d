/** Temporary folders. Test files share this module, so each call registers its own clean-up. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll } from '@jest/globals';

/** Creates an empty folder, which the caller removes. Use it inside a test or a hook. */
export const makeFolder = (name: string): string => realpathSync(mkdtempSync(join(tmpdir(), `orrery-${name}-`)));

/** Creates an empty folder that is removed after the tests of the calling file or `describe`. */
export function temporaryFolder(name: string): string {
  const folder = makeFolder(name);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Returns a function that writes files to a new folder inside one `temporaryFolder`, and returns the new folder. */
export function temporaryFolders(name: string): (files?: Record<string, string>) => string {
  const root = temporaryFolder(name);
  return (files = {}) => {
    const folder = mkdtempSync(join(root, 'project-'));
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    return folder;
  };
}
