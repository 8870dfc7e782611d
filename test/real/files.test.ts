import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';
import { parseObservations, recorded } from './recording.ts';

async function observe(main) {
  const faults = [{ kind: 'disk-full', node: 'probe', at: '1s', for: '2s' }];
  const programs = { probe: { main, args: ['/tmp'] } };
  const { lines } = await simulate('test/real/probes', programs, { faults, duration: '5s' });
  return parseObservations(lines());
}

test('Node sees a full disk as on Linux', async () => {
  expect(await observe('full-disk.mjs')).toEqual(recorded('files-node'));
});

withGo(
  'Go sees a full disk as on Linux',
  async () => expect(await observe('./full-disk')).toEqual(recorded('files-go')),
  300_000,
);
