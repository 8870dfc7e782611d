/** Warns when a checkout's sources have changed since the last build. It does nothing in an installed package. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { inPackage } from '../../harness/host/package-paths.ts';

/** The sources that affect commands. Benchmarks and build scripts do not. */
const RUNS =
  /^(sim|models|project|design|compat|scenarios|explain|reports|programs|services|compose|entries|learn|cli)\/.*\.(ts|css)$/;

/**
 * Returns the sources that differ from the build, relative to the root. A new file is only noticed through the existing
 * file that imports it, because listing the folders would take twice as long.
 */
export function changedSources(root = inPackage('.')): readonly string[] {
  const stamp = join(root, 'dist/build.json');
  if (!existsSync(stamp) || !existsSync(join(root, 'scripts/build.mjs'))) return [];
  const built = statSync(stamp).mtimeMs;
  const digests = JSON.parse(readFileSync(stamp, 'utf8')) as Readonly<Record<string, string>>;
  return Object.keys(digests).filter((file) => {
    if (!RUNS.test(file)) return false;
    const changed = statSync(`${root}/${file}`, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    // A file may have been rewritten with the same content.
    return changed > built && digests[file] !== digestOf(`${root}/${file}`);
  });
}

/**
 * Computes a digest as scripts/sources.mjs does. Loads crypto lazily, because that takes 10 ms and most commands do not
 * need it.
 */
const digestOf = (file: string): string | undefined =>
  existsSync(file)
    ? process.getBuiltinModule('node:crypto').createHash('sha256').update(readFileSync(file)).digest('hex').slice(0, 16)
    : undefined;

/** Returns a warning for stderr, or undefined if the build is up to date. */
export function staleBuildWarning(): string | undefined {
  const [first, ...others] = changedSources();
  if (first === undefined) return undefined;
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return `warning: ${first}${more} changed after the last build; run npm run build to use the changes`;
}
