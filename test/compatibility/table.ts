/**
 * Lists the rows of the manual's compatibility table. Each test whose title has the form `package, package: what it
 * does` is one row. The title must be a string literal, and the packages must be in this folder's lock file.
 */
import { readdirSync, readFileSync } from 'node:fs';

const read = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');
const TITLE = /^\s*test\(\s*(['"])([@\w./-]+(?:, [@\w./-]+)*): (.+?)\1,/gm;

/** Returns `{ packages: [{ name, version }], what }` for each test, sorted by the first package. */
export function compatibilityRows() {
  const locked = JSON.parse(read('package-lock.json')).packages;
  const packageOf = (name) => {
    const { version } = locked[`node_modules/${name}`] ?? {};
    if (version === undefined) throw new Error(`A test title names ${name}, which is not in the lock file.`);
    return { name, version };
  };
  return readdirSync(new URL('.', import.meta.url))
    .filter((file) => file.endsWith('.compatibility.ts'))
    .flatMap((file) => [...read(file).matchAll(TITLE)])
    .map(([, , names, what]) => ({ packages: names.split(', ').map(packageOf), what }))
    .sort((a, b) => a.packages[0].name.localeCompare(b.packages[0].name, 'en'));
}
