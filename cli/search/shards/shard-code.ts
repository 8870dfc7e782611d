/** Ensures that the shards of a search, and the machine that merges them, have the same code. */
import { versionsOf } from '../../../reports/views/versions.ts';
import { ConfigError, VERSION } from '../../../sim/index.ts';
import { Exit, ExitCode } from '../../host/exit-codes.ts';
import type { LoadedScenario } from '../../../harness/load/loaded-scenario.ts';
import { conflictingUses, type Uses } from '../../../harness/load/uses.ts';
import { differences, differencesText } from '../base/code-digest.ts';
import { identifyCode } from '../coordinator/identify-code.ts';
import type { SearchFile } from '../../../harness/search/search-file.ts';

interface StoredShard {
  readonly path: string;
  readonly file: SearchFile;
}

const usesOf = ({ record }: SearchFile): Uses => ({
  ...record?.code?.baseline,
  ...record?.experiments?.uses,
  ...record?.uses,
});

const rejection = (who: string, names: readonly string[]): Exit =>
  new Exit(
    ExitCode.usage,
    `${who}: ${differencesText([...new Set(names)])}. Run all shards and the merge with the same code`,
  );

/** @throws Exit if two shards ran different code. */
export function compareShards(shards: readonly StoredShard[], warn: (message: string) => void): void {
  const unknown = shards.filter(
    ({ file }) => file.record?.code === undefined && (shards.length > 1 || file.version !== VERSION),
  );
  if (unknown.length > 0)
    warn(
      `warning: search files of earlier releases do not record their code, so it was not compared: ${unknown.map(({ path }) => path).join(', ')}`,
    );
  // Most shards have equal records, so only the distinct ones are compared with each other.
  const distinct = [
    ...new Map(shards.map((one) => [JSON.stringify([one.file.record?.code, usesOf(one.file)]), one])).values(),
  ];
  for (const [i, b] of distinct.entries()) {
    for (const a of distinct.slice(0, i)) {
      const first = a.file.record?.code;
      const second = b.file.record?.code;
      if (first === undefined || second === undefined) continue;
      const names = [...differences(first, second, ['engine']), ...conflictingUses(usesOf(a.file), usesOf(b.file))];
      if (names.length > 0) throw rejection(`${a.path} and ${b.path} did not run the same code`, names);
    }
  }
}

/** @throws Exit if a run on this machine has used other code than the shards. */
export function compareRun(merged: SearchFile, uses: Uses | undefined): void {
  const names = conflictingUses(usesOf(merged), uses);
  if (names.length > 0) throw rejection('the shards did not run the code on this machine', names);
}

/**
 * Returns why this machine cannot repeat the shards' runs, if it lacks a file or has another version of a server.
 * @throws Exit if it has other code.
 */
export async function compareWithLocal(merged: SearchFile, one: LoadedScenario): Promise<string | undefined> {
  const wanted = merged.record?.code;
  if (wanted === undefined) return undefined;
  const own = await identifyCode(one, merged).catch((error: unknown) => {
    if (error instanceof Exit || error instanceof ConfigError) return error.message;
    throw error;
  });
  if (typeof own === 'string') return own;
  const names = differences(wanted, own, []);
  if (wanted.scenario !== own.scenario) throw rejection('the shards did not run the code on this machine', names);
  // Another toolchain builds other binaries from the same files.
  const versions = Object.fromEntries(versionsOf({ uses: own.baseline ?? {} }));
  if (conflictingUses(wanted.baseline, versions).length === 0) compareRun(merged, own.baseline);
  return names.length === 0 ? undefined : `this machine cannot repeat the shards' runs: ${differencesText(names)}`;
}
