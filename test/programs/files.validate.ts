/** The properties of files.test.ts, with more cases. */
import { test } from '@jest/globals';
import * as fc from 'fast-check';
import { describeIfPresent } from '../support/shared.ts';
import { crashStatesAreExplained } from './files/crash-states.ts';
import { behavesLikeTheRealDisk } from './files/sequences.ts';

describeIfPresent('/proc/self', 'on Linux', () => {
  test('random calls behave as on the real disk', () => fc.assert(behavesLikeTheRealDisk, { numRuns: 200 }), 300_000);
});

test('every state after a crash is explained', () => fc.assert(crashStatesAreExplained, { numRuns: 200 }), 300_000);
