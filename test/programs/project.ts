/** Creates projects in temporary folders, so that they can have their own package.json, tsconfig.json and packages. */
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll } from '@jest/globals';
import { makeFolder } from '../support/folders.ts';

/**
 * Returns a function that creates a project and returns its folder. A file is given as text, as `{ link }` for a symbolic
 * link, or as any other object for JSON. The projects are removed after the calling file's tests.
 */
export function temporaryProjects() {
  const folders = [];
  afterAll(() => folders.forEach((folder) => rmSync(folder, { recursive: true })));
  return (files) => {
    const folder = makeFolder('project');
    folders.push(folder);
    for (const [name, content] of Object.entries({ 'package.json': {}, ...files })) {
      const path = join(folder, name);
      mkdirSync(dirname(path), { recursive: true });
      if (typeof content === 'string') writeFileSync(path, content);
      else if ('link' in content) symlinkSync(content.link, path);
      else writeFileSync(path, JSON.stringify(content));
    }
    return folder;
  };
}
