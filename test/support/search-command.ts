/** Runs `orrery search` as a user does, in a folder of its own. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll } from '@jest/globals';
import { failureGroups } from '../../sim/search/results/groups.ts';

/** Returns a function that creates a folder with some files. The folders are removed after the tests. */
export function searchFolders() {
  const root = mkdtempSync(join(tmpdir(), 'orrery-search-'));
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  return (files = {}) => {
    const cwd = mkdtempSync(join(root, 'project-'));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    return cwd;
  };
}

/** Reads the files of the only search in a folder. */
export function searchResults(cwd) {
  const out = join(cwd, 'orrery-report');
  const names = readdirSync(out);
  const path = join(
    out,
    names.find((name) => name.endsWith('.search.json')),
  );
  const file = JSON.parse(readFileSync(path, 'utf8'));
  const pages = names.filter((name) => /(?<!\.search)\.html$/.test(name));
  return { file, groups: failureGroups(file.findings), pages, page: path.replace(/json$/, 'html') };
}

export function searchIn(cwd, line, env = {}) {
  const args = [resolve('dist/cli/orrery.js'), 'search', ...line.split(' ').filter(Boolean), '--seed', '1'];
  const options = { cwd, encoding: 'utf8', env: { ...process.env, ...env } };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
  if (status === 2) throw new Error(stderr);
  return { cwd, status, stdout, lines: (stderr + stdout).trimEnd().split('\n').length, ...searchResults(cwd) };
}

export const checksOf = ({ findings }) => [...new Set(findings.map(({ property }) => property))].sort();
