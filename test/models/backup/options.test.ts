/** Invalid options are rejected, and the error names the option. */
import { expect, test } from '@jest/globals';
import type { NodeRef } from '../../../sim/index.ts';
import { backupServer, drillsPass, meetsRpo, protectedStore, recoveryProxy } from '../../../models/index.ts';

const node = (id: string): NodeRef<never> => ({ id, index: 0 });
const source = node('proxy');

test.each([
  [() => backupServer({ source, ful: '1s' } as never), /^backupServer.ful: got "1s", .* did you mean "full"/],
  [() => backupServer({ source, full: 0 }), /^backupServer.full: got 0, /],
  [() => backupServer({ source, fsync: 'off' }), /^backupServer.fsync: got "off", /],
  [() => backupServer({ source, keep: 0 }), /^backupServer.keep: got 0, expected an integer of at least 1/],
  [() => protectedStore({ source, backup: node('b'), standby: 'worm' as 'warm' }), /standby: .* did you mean "warm"/],
  [() => recoveryProxy({ stores: [node('s1')] }), /^recoveryProxy.stores: .* at least two nodes/],
  [() => recoveryProxy({ stores: [node('s1'), node('s1')] }), /^recoveryProxy.stores: .* no duplicate nodes/],
  [
    () => recoveryProxy({ stores: [node('s1'), node('s2')], planned: [{ at: '1s', old: 'of' as 'off' }] }),
    /^recoveryProxy.planned\[0\].old: got "of", expected one of drained, off, on/,
  ],
  [() => meetsRpo({ proxy: source } as never), /^meetsRpo.objective: got undefined, expected a duration/],
  [
    () => drillsPass({ backup: node('b'), proxy: source, stores: [], checks: [] }),
    /^drillsPass.checks: .* at least one check/,
  ],
])('%s is rejected', (make, message) => {
  expect(make).toThrow(message);
});
