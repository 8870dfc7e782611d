/** The JSON output of the commands keeps the fields of every release since 0.2.0. */
import { expect, test } from '@jest/globals';
import { currentScenarioName } from '../../sim/migration/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { fieldPaths, missing, releasedEntries } from './surface.ts';

const words = (text: string): string[] => text.split(' ').filter((word) => word !== '');

const folder = temporaryFolder('released');

const orrery = (args: readonly string[]) => runOrrery(args, { maxBuffer: 1 << 26 });

const SEARCH_WITH_FAULTS =
  'search two-tabs --seed 3 --schedules 2 --strategy random --profile crashes --jobs 1 --no-minimise --pages quick --out OUT';

/** The changelog has their upgrade steps. */
const DELETED = /(repro\.streams|result\.warnings|scenarios\[\]\.aliases)$/;

/** Several releases list fields of the same command, which runs once. */
const outputs = {};

function fieldsOf(command: string) {
  outputs[command] ??= orrery([
    ...words(command).map((word) => (word === 'OUT' ? folder : currentScenarioName(word))),
    '--json',
  ]).stdout;
  return fieldPaths(JSON.parse(outputs[command]));
}

// The fields of a run's result are compared in test/scenarios/scenarios.test.ts, which runs every bundled scenario.
test.each(releasedEntries<string[]>('json-output.json'))(
  'orrery %s --json prints every released field @slow',
  (command, fields) => {
    // The only mistake of the relay was a shared payload, and every payload is copied.
    const isOfWarning = (field) =>
      command.includes('relay.orrery') && /^(coverage\.actorW|report\.w)arnings/.test(field);
    const absent = missing(fields, fieldsOf(command)).filter((field) => !DELETED.test(field) && !isOfWarning(field));
    // The canary fails without a fault, so another finding has to show the fields of faults.
    const isOfFault = (field: string) => field.startsWith('findings[].necessity[].');
    expect(absent.filter((field) => !isOfFault(field))).toEqual([]);
    if (absent.length > 0) expect(missing(absent, fieldsOf(SEARCH_WITH_FAULTS))).toEqual([]);
  },
);
