import { expect, test } from '@jest/globals';
import { ms, s } from '../../../sim/index.ts';
import { rollout, steppedCanary } from '../../../models/index.ts';
import { rolloutService } from '../../../scenarios/worlds/rollout-service.ts';
import { drive, newWorld } from '../../support/bare-world.ts';

function stageAfter(errorRate) {
  const world = newWorld();
  const versions = { old: { serviceTime: ms(3) }, new: { serviceTime: ms(3), errorRate } };
  const server = { versions, warmUp: { for: s(10), factor: 4 }, maxLatency: ms(10) };
  const servers = rolloutService({ world, duration: s(30), servers: 8, spare: 2, server, rate: 100 });
  const steps = [{ weight: 20 }, { pause: s(8) }, { weight: 50 }, { pause: s(5) }];
  const strategy = steppedCanary({ steps, analysis: { interval: s(2), successRate: 0.75 }, baseline: 1 });
  world.node('release', { actor: rollout({ servers, replicas: 6, from: 'old', to: 'new', at: s(1), strategy }) });
  drive(world, s(30));
  return world.named('release').state.stage;
}

test('servers of later steps are not penalised for being colder than the baseline', () => {
  expect(stageAfter(0)).toBe('done');
});

test('a bad version is rolled back when compared with a baseline', () => {
  expect(stageAfter(0.4)).toBe('taken back');
});
