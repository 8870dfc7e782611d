/** Writes the licence notices of the packages that are bundled into the build. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './sources.mjs';

/** Maps `node_modules/@a/b/lib/c.js` to `node_modules/@a/b`. It also handles nested packages. */
export const packageOf = (path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0];

/** @param {string} folder */
function noticeOf(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8'));
  const texts = readdirSync(join(ROOT, folder))
    .filter((file) => /^(licen[cs]e|(third_party_)?notice|copying)/i.test(file))
    .sort()
    .map((file) => readFileSync(join(ROOT, folder, file), 'utf8').trim());
  // Its licence files omit Lua itself.
  if (name === 'lua-redis-wasm')
    texts.push('Lua 5.1: Copyright (C) 1994-2012 Lua.org, PUC-Rio. MIT licence, as above.');
  return { title: `${name} ${version} (${license})`, text: texts.join('\n\n') };
}

/**
 * @param {string} file
 * @param {readonly string[]} inputs Paths of all modules that were bundled.
 */
export function writeNotices(file, inputs) {
  const folders = [...new Set(inputs.map(packageOf).filter((path) => path !== undefined))].sort();
  /** Packages with identical licence text share one entry. */
  const titlesOf = new Map();
  for (const { title, text } of folders.map(noticeOf)) titlesOf.set(text, [...(titlesOf.get(text) ?? []), title]);
  const parts = [...titlesOf].map(([text, titles]) => [titles.join('\n'), text].filter(Boolean).join('\n\n'));
  writeFileSync(
    file,
    `${['Orrery includes code from the following packages.', ...parts].join(`\n\n${'-'.repeat(80)}\n\n`)}\n`,
  );
}
