/** The default search on protocols with one known bug each. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { makeFolder } from '../support/folders.ts';

const folder = 'test/fixtures/protocols';

function search(file, ...flags) {
  const out = makeFolder('core');
  const args = [
    'search',
    join(folder, file),
    '--seed=5',
    '--jobs=1',
    '--bail',
    '--json',
    '--pages=quick',
    `--out=${out}`,
  ];
  const { status, stdout } = runOrrery([...args, ...flags]);
  rmSync(out, { recursive: true });
  return { status, ...JSON.parse(stdout) };
}

describe('the default search @slow', () => {
  test.each(['fault-window.ts', 'shared-payload.ts'])('finds the bug of %s', (file) => {
    expect(search(file, '--schedules=50')).toMatchObject({ status: 1, findings: [{ schedule: { length: 1 } }] });
  });

  test.each(['zab.ts', 'ledger.ts'])('finds the bug of %s, and passes its fix @long', (file) => {
    const [{ schedule, index }] = search(file).findings;
    expect(schedule.length).toBeLessThanOrEqual(6);
    expect(search(file, '--param=fixed=true', `--schedules=${index + 1}`)).toMatchObject({
      status: 0,
      held: index + 1,
    });
  });
});
