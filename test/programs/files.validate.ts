/** The properties of files.test.ts, with more cases. */
import { test } from '@jest/globals';
import fc from 'fast-check';
import { crashStatesAreExplained } from './files/crash-states.ts';
import { behavesLikeTheRealDisk } from './files/sequences.ts';

const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux('random calls behave as on the real disk', () => fc.assert(behavesLikeTheRealDisk, { numRuns: 500 }), 300_000);

test('every state after a crash is explained', () => fc.assert(crashStatesAreExplained, { numRuns: 300 }), 300_000);
