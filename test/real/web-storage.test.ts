import { expect, test } from '@jest/globals';
import { asyncNodes, crash } from '../../sim/index.ts';
import { play } from '../async/play.ts';
import { recorded } from './recording.ts';
import { STORAGE_CASES, TAB_MS } from './web-storage-cases.ts';

async function observe(name: string): Promise<unknown[]> {
  const results = [];
  const { length } = STORAGE_CASES[name];
  const { status, verdicts, actorWarnings } = await play(
    { main: new URL('web-storage-cases.ts', import.meta.url), browser: true, config: name },
    {
      duration: `${length * TAB_MS}ms`,
      options: { bootTime: '1ms' },
      record: true,
      faults: Array.from({ length: length - 1 }, (_, i) =>
        crash({ node: 'a', at: `${(i + 1) * TAB_MS}ms`, for: '1ms' }),
      ),
      around: (world) =>
        asyncNodes(world, 'sink', ['sink'], (node) => node.listen((_, text) => void results.push(JSON.parse(text)))),
    },
  );
  expect(status === 'held' ? actorWarnings : verdicts).toBeUndefined();
  return results;
}

test.each(Object.keys(STORAGE_CASES))('storage is compared with Chromium: %s', async (name) => {
  expect(await observe(name)).toEqual(recorded('web-storage')[name]);
});
