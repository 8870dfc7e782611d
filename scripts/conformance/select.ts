/** Selects the tests of Node's `test/parallel` that need only the public modules that Orrery simulates. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The prefix of the test names of each module. */
const MODULES: Readonly<Record<string, RegExp>> = {
  ...Object.fromEntries(
    ['net', 'http', 'https', 'http2', 'tls', 'dgram', 'dns', 'fs', 'timers', 'process', 'zlib', 'crypto'].map(
      (name) => [name, new RegExp(`^test-${name}[-.]`)],
    ),
  ),
  stream: /^test-stream[23s]?[-.]/,
  async_hooks: /^test-async-(hooks|local-storage)[-.]/,
};

/** The reasons to leave a test out, and the source text that shows each. */
const EXCLUSIONS: Readonly<Record<string, RegExp>> = {
  "uses Node's internals": /--expose[-_]internals|require\('internal\/|process\.binding\(/,
  'needs a command-line flag': /^\/\/ Flags: /m,
  'starts another process': /['"](node:)?(child_process|cluster)['"]|common\/child_process|spawnPromisified/,
};

export interface NodeTest {
  readonly name: string;
  readonly file: string;
  readonly module: string;
  /** Why the test is left out, if it is. */
  readonly exclusion: string | undefined;
}

export function testsIn(folder: string): readonly NodeTest[] {
  return readdirSync(folder)
    .filter((name) => /\.m?js$/.test(name))
    .sort()
    .flatMap((name) => {
      const module = Object.keys(MODULES).find((one) => MODULES[one]?.test(name));
      if (module === undefined) return [];
      const file = join(folder, name);
      const text = readFileSync(file, 'utf8');
      return [{ name, file, module, exclusion: Object.keys(EXCLUSIONS).find((why) => EXCLUSIONS[why]?.test(text)) }];
    });
}

/** Node's test harness prints this when a test skips itself. */
export const SKIPPED = /^1\.\.0 # Skipped/m;
