/** Runs `orrery search` as a user does, in a folder of its own. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { failureGroups } from '../../sim/search/results/groups.ts';
import { runOrrery } from './command.ts';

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
  const args = ['search', ...line.split(' ').filter(Boolean), ...(line.includes('--seed') ? [] : ['--seed', '1'])];
  const options = { cwd, env: { ...process.env, ...env } };
  const { status, stdout, stderr } = runOrrery(args, options);
  if (status === 2) throw new Error(stderr);
  return { cwd, status, stdout, lines: (stderr + stdout).trimEnd().split('\n').length, ...searchResults(cwd) };
}

export const checksOf = ({ findings }) => [...new Set(findings.map(({ property }) => property))].sort();
