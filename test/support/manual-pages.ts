import { readdirSync, readFileSync } from 'node:fs';

/** The paths of the pages that users read, relative to the repository. */
export const PAGES = [
  'README.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  ...readdirSync('docs', { recursive: true }).map((name) => `docs/${name}`),
]
  .filter((path) => path.endsWith('.md'))
  .sort();

export const isGenerated = (path) => readFileSync(path, 'utf8').startsWith('<!-- Generated');
