import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withServer } from '../support/postgres-server.ts';
import { parseObservations, recorded } from './recording.ts';

withServer(
  'a demoted primary responds as a real hot standby does @slow',
  async () => {
    const faults = [{ kind: 'failover', node: 'db', at: '100ms', for: '100ms' }];
    const { lines } = await simulate('test/services/failover', 'scenarios.ts#probe', { faults, record: true });
    expect(parseObservations(lines('app'))).toEqual(recorded('postgres-standby'));
  },
  300_000,
);

withServer(
  'in a repro of 0.4.0, a standby accepts NOTIFY in a code block @slow',
  async () => {
    const faults = [{ kind: 'failover', node: 'db', at: '100ms', for: '100ms' }];
    const { lines } = await simulate('test/services/failover', 'scenarios.ts#probe', {
      faults,
      record: true,
      legacyBehaviour: true,
    });
    const [, result] = Object.entries(parseObservations(lines('app'))).find(([sql]) =>
      sql.startsWith('do $$ begin notify'),
    );
    expect(result).toBe('[]; []; []');
  },
  300_000,
);
