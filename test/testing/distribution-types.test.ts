/** Options that take a distribution. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { always, defineScenario, holds, ms, run } from '../../sim/index.ts';
import { kvStore } from '../../models/index.ts';

describe('an option that is a distribution', () => {
  test('accepts a plain duration, in the network, on nodes and in models', () => {
    const scenario = defineScenario({
      name: 'constant-delays',
      question: 'Does everything take as long as it is told to?',
      duration: '1s',
      recovery: false,
      build({ world }) {
        world.links({ latency: '15ms', betweenZones: { latency: ms(20) } });
        const options = { disk: { fsync: '2ms' }, perMessage: '1ms' } as const;
        const store = world.node('store', { ...options, actor: kvStore({ fsync: 'always', serviceTime: '1ms' }) });
        return { store };
      },
      checks: () => [always('nothing is wrong', () => true)],
      expect: holds(),
    });
    expect(run(scenario, { seed: 'a' }).status).toBe('held');
  });

  test('has the type Distribution everywhere', () => {
    const narrow = ['models', 'sim/world'].flatMap((room) =>
      readdirSync(room, { recursive: true, encoding: 'utf8' })
        .filter((path) => path.endsWith('.ts'))
        .filter((path) => /\?: DistributionSpec\b/.test(readFileSync(join(room, path), 'utf8'))),
    );
    expect(narrow).toEqual([]);
  });
});
