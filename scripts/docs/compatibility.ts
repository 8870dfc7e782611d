/** Generates the compatibility table from the titles of the tests in test/compatibility and their lock file. */
import { readdirSync, readFileSync } from 'node:fs';

const FOLDER = new URL('../../test/compatibility/', import.meta.url);
/** A test is one row if its title is a string literal of the form `package, package: what it does`. */
const TITLE = /^\s*test\(\s*(['"])([@\w./:-]+(?:, [@\w./:-]+)*): (.+?)(?: @long)?\1,/gm;

const read = (name: string): string => readFileSync(new URL(name, FOLDER), 'utf8');

interface Lock {
  readonly packages: Readonly<Record<string, { readonly version: string }>>;
}

export function compatibilityPages(): Record<string, string> {
  const { packages } = JSON.parse(read('package-lock.json')) as Lock;
  const withVersion = (name: string): string => {
    const version = packages[`node_modules/${name}`]?.version;
    if (version === undefined) throw new Error(`a test title names ${name}, which is not in the lock file`);
    return `${name} ${version}`;
  };
  const rows = readdirSync(FOLDER)
    .filter((file) => file.endsWith('.compatibility.ts'))
    .flatMap((file) => [...read(file).matchAll(TITLE)])
    .map(([, , names = '', what]) => `| ${names.split(', ').map(withVersion).join(', ')} | ${what} |`)
    .sort();
  const page = [
    '# Compatibility',
    '',
    'Each row is a test of `npm run test:compatibility`, which runs the unmodified packages on [simulated machines](programs.md). A package that is not listed may work too.',
    '',
    '| Packages | What the test shows |',
    '|---|---|',
    ...rows,
  ];
  return { 'docs/reference/compatibility.md': page.join('\n') };
}
