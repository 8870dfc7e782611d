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
