/**
 * Checks the optional packages that a fleet needs. package.json gives no ranges for them, because npm would then fail in
 * every project that uses another version, even one without a fleet.
 */
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { installedVersion } from '../host/installed-version.ts';

/** The oldest supported version of each package, and its newest supported major version. */
const SUPPORTED = {
  bullmq: { major: 6, minor: 9, newest: 6 },
  ioredis: { major: 5, minor: 0, newest: 6 },
  pg: { major: 8, minor: 0, newest: 8 },
} as const;

/** @throws Exit if one of the packages is installed in a version that a fleet cannot use. */
export function checkVersions(names: readonly (keyof typeof SUPPORTED)[], versionOf = installedVersion): void {
  const wrong = names.flatMap((name) => {
    const version = versionOf(name);
    if (version === undefined) return [];
    const { major, minor, newest } = SUPPORTED[name];
    const [first = 0, second = 0] = version.split('.').map(Number);
    if (first === major ? second >= minor : first > major && first <= newest) return [];
    return [
      { need: `${name} ${major}.${minor} to ${newest}.x, but ${version} is installed`, spec: `${name}@${newest}` },
    ];
  });
  if (wrong.length === 0) return;
  throw new Exit(
    ExitCode.usage,
    `a fleet needs ${wrong.map(({ need }) => need).join(', and ')}. ` +
      `Run npm install ${wrong.map(({ spec }) => spec).join(' ')}, or use --shard, which needs no packages`,
  );
}
