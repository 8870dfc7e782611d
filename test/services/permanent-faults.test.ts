import { expect, test } from '@jest/globals';
import { machinesIn, redis } from '../../entries/programs.ts';
import { defineScenario, holds, profileNamed, SearchSpace } from '../../sim/index.ts';

function spaceOf({ cache = { replicas: 1 }, limits = {}, profile = 'crashes', freeze = true } = {}) {
  const app = { main: 'send.cjs' };
  const scenario = defineScenario({
    name: 'tiers',
    question: 'Which faults never heal?',
    duration: '20s',
    build: ({ world }) =>
      machinesIn('test/services/base')(world, { cache: redis(cache), api: { ...app, instances: 3 }, worker: app }),
    checks: () => [],
    expect: holds(),
    nemesis: { limits },
  });
  return new SearchSpace(scenario, { seed: '1', profile: profileNamed(profile), strategy: 'random', freeze });
}

const faultsOf = (space, length = 40) => Array.from({ length }, (_, i) => space.trial(i).faults).flat();

test('a search leaves only a spare instance or a replicated primary down permanently, and never the only worker', () => {
  const permanent = faultsOf(spaceOf(), 200).filter(({ stays, node }) => stays && node !== undefined);
  const victims = new Set(permanent.map(({ kind, node, mode }) => (kind === 'failover' ? `${mode} ${node}` : node)));
  expect([...victims].sort()).toEqual(['api-1', 'api-2', 'api-3', 'crash cache', 'pause cache']);
});

test.each([
  { cache: {} },
  { cache: { replicas: 1, sentinel: { instances: 0 } } },
  { cache: { replicas: 1, sentinel: { downAfter: '5s' } } },
  { limits: { mustHeal: ['failover'] } },
  { limits: { spare: ['cache-replica-1'] } },
  { limits: { maxConcurrentDown: 0 } },
  { limits: { kinds: ['crash'] } },
  { freeze: false },
])('no primary stays down with %j', (options) => {
  expect(faultsOf(spaceOf(options)).filter(({ kind, stays }) => kind === 'failover' && stays)).toEqual([]);
});

test('a search adds split writes between machines that are not spared, and keeps the other faults', () => {
  const space = spaceOf({ profile: 'network', freeze: false, limits: { spare: ['worker'] } });
  const faults = faultsOf(space);
  const splits = faults.filter(({ kind }) => kind === 'split-writes');
  expect(new Set(splits.map(({ reset }) => reset))).toEqual(new Set([true, undefined]));
  expect(splits.flatMap(({ from, to }) => [...from, ...to])).not.toContain('worker');
  const others = Array.from({ length: 40 }, (_, k) => space.nemesis.draw(profileNamed('network'), '1', k));
  expect(faults.filter((fault) => !splits.includes(fault))).toEqual(others.flat());
});
