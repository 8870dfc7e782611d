import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withServer } from '../support/postgres-server.ts';
import { parseObservations, recorded } from './recording.ts';

const FAULTS = {
  sessions: [],
  restarts: [
    { kind: 'terminate', node: 'db', at: '1s', for: '300ms' },
    { kind: 'kill', node: 'db', at: '3s', for: '300ms' },
  ],
  disk: [{ kind: 'disk-full', node: 'db', at: '200ms', for: '500ms' }],
  vanished: [{ kind: 'crash', node: 'holder', at: '1s' }],
};

for (const [name, faults] of Object.entries(FAULTS))
  withServer(
    `the probe "${name}" observes the same as with a real PostgreSQL @slow`,
    async () => {
      const run = () =>
        simulate('test/real', `postgres-scenarios.ts#${name}`, { record: true, duration: '30s', faults });
      const { lines, verdicts, digest } = await run();
      expect(verdicts).toEqual([]);
      expect(parseObservations(lines('probe'))).toEqual(recorded(`postgres-${name}`));
      expect((await run()).digest).toBe(digest);
    },
    300_000,
  );
