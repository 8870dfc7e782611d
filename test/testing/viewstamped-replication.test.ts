/** A view change that takes the longest log needs two faults at the right steps, which random times miss. */
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { assertHolds } from '../../entries/programs.ts';
import { makeFolder } from '../support/folders.ts';

const file = resolve('test/fixtures/protocols/vr.ts');

describe('Viewstamped Replication @slow', () => {
  test('fails the test of the guide, and passes the same schedules once it is fixed @long', () => {
    const out = makeFolder('vr');
    const options = { seed: '1', schedules: 14, jobs: 1, out };
    try {
      expect(() => assertHolds(file, options)).toThrow(/committed entries agree[^]*orrery replay/);
      assertHolds(file, { ...options, params: { longestLog: false } });
    } finally {
      rmSync(out, { recursive: true, force: true });
    }
  });
});
