/** Says when a checkout's sources have changed since what runs was built of them. An installed package has no sources to edit. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { inPackage } from './package-paths.ts';

/** What benchmarks and builds are made of changes nothing that a command does. */
const RUNS = /^(sim|models|design|compat|scenarios|reports|programs|cli)\/.*\.(ts|css)$/;

/**
 * The sources that differ from what was built, by their paths from the root. A new file counts when one of those that were there uses it, so
 * that no folder has to be read, which would take twice as long.
 */
export function changedSources(root = inPackage('.')): readonly string[] {
  const stamp = join(root, 'dist/build.json');
  if (!existsSync(stamp) || !existsSync(join(root, 'scripts/build.mjs'))) return [];
  const built = statSync(stamp).mtimeMs;
  const digests = JSON.parse(readFileSync(stamp, 'utf8')) as Readonly<Record<string, string>>;
  return Object.keys(digests).filter((file) => {
    if (!RUNS.test(file)) return false;
    const changed = statSync(`${root}/${file}`, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    // A file can be written again as it was.
    return changed > built && digests[file] !== digestOf(`${root}/${file}`);
  });
}

/** As scripts/sources.mjs makes them. Most commands need no hash, and loading crypto takes 10 ms. */
const digestOf = (file: string): string | undefined =>
  existsSync(file)
    ? process.getBuiltinModule('node:crypto').createHash('sha256').update(readFileSync(file)).digest('hex').slice(0, 16)
    : undefined;

/** One line for stderr; undefined when the build is up to date. */
export function oldBuildWarning(): string | undefined {
  const [first, ...others] = changedSources();
  if (first === undefined) return undefined;
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return `warning: ${first}${more} changed after the last build, which is what runs: npm run build`;
}
