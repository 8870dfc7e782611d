/** Exports, command-line flags and JSON output of the releases since 0.2.0. Names may be added, but none may be removed. */
import { expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { exportedNames, fieldPaths, missing, releasedEntries } from './surface.ts';

const words = (text: string): string[] => text.split(' ').filter((word) => word !== '');

const subpaths = releasedEntries<{ values: string; types: string }>('exports.json');

test.each(subpaths)('%s exports every released value and type', async (subpath, { values, types }) => {
  const module = (await import(subpath)) as Record<string, unknown>;
  expect(words(values).filter((name) => module[name] === undefined)).toEqual([]);
  expect(missing(words(types), exportedNames(new URL(import.meta.resolve(subpath))))).toEqual([]);
});

/** Placeholders for required arguments. The command is rejected before it reads them. */
const ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  init: [],
  list: [],
  compare: ['a', 'b'],
  go: ['build', 'a'],
  maelstrom: ['test'],
  export: ['a', '--format=otlp'],
};

/** These print their output and exit before other options are validated. */
const INFORMATIONAL = ['-h', '--help', '--version'];

test.each(releasedEntries<string>('flags.json'))('orrery %s accepts every released flag', async (command, names) => {
  const flags = words(names)
    .filter((flag) => !INFORMATIONAL.includes(flag))
    .map((flag) => (flag.startsWith('--no-') ? flag : `${flag}=1`));
  const start = [command, ...(ARGUMENTS[command] ?? ['a'])];
  // The error names the first unknown option, so it names the last one only if all the others are known.
  const known = await attempt([...start, ...flags, '--zz-last']);
  expect(known).toMatchObject({ code: 2, err: expect.stringContaining('--zz-last') });
  const unknown = await attempt([...start, '--zz-first=1', ...flags, '--zz-last']);
  expect(unknown.err).not.toContain('--zz-last');
});

const folder = temporaryFolder('released');

const orrery = (args: readonly string[]) => runOrrery(args, { maxBuffer: 1 << 26 });

test.each(INFORMATIONAL)('orrery run %s succeeds @slow', (flag) => {
  expect(orrery(['run', flag])).toMatchObject({ status: 0, stdout: expect.stringMatching(/\S/) });
});

const SEARCH_WITH_FAULTS =
  'search two-tabs --seed 3 --schedules 2 --strategy random --profile crashes --jobs 1 --no-minimise --pages quick --out OUT';

/** Several releases list fields of the same command, which runs once. */
const outputs = {};

function fieldsOf(command: string) {
  outputs[command] ??= orrery([...words(command).map((word) => (word === 'OUT' ? folder : word)), '--json']).stdout;
  return fieldPaths(JSON.parse(outputs[command]));
}

// The fields of a run's result are compared in test/scenarios/scenarios.test.ts, which runs every bundled scenario.
test.each(releasedEntries<string[]>('json-output.json'))(
  'orrery %s --json prints every released field @slow',
  (command, fields) => {
    const absent = missing(fields, fieldsOf(command));
    // The canary fails without a fault, so another finding has to show the fields of faults.
    const isOfFault = (field: string) => field.startsWith('findings[].necessity[].');
    expect(absent.filter((field) => !isOfFault(field))).toEqual([]);
    if (absent.length > 0) expect(missing(absent, fieldsOf(SEARCH_WITH_FAULTS))).toEqual([]);
  },
);
