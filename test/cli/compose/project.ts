/** Small Compose projects in temporary folders. */
import { cpSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { temporaryFolders } from '../../support/folders.ts';

export const API = "services:\n  api: { build: ., ports: ['3000:3000'] }\n";

const FILES = {
  'compose.yaml': API,
  'package.json': '{ "name": "shop" }',
  'server.js': "require('http').createServer((_, response) => response.end()).listen(3000);",
  Dockerfile: 'FROM node:22\nWORKDIR /app\nCOPY . .\nCMD node server.js',
};

/** Returns a function that copies a fixture, such as `http/event-store`, over its `base`, and returns the folder. */
export function backends() {
  const newFolder = temporaryFolders('compose');
  return (name) => {
    const folder = newFolder();
    for (const layer of [join(dirname(name), 'base'), name])
      cpSync(join('test/fixtures/backends', layer), folder, { recursive: true });
    return folder;
  };
}

/** Returns a function that writes a project with further or other files, and returns its folder. */
export function projects() {
  const newFolder = temporaryFolders('compose');
  return (files = {}) => newFolder({ ...FILES, ...files });
}
