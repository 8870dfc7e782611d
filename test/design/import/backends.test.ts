/** Groups of backends, and the servers in them that are on standby or disabled. */
import { expect, test } from '@jest/globals';
import { baselineRun, crash, schedule, singleFaults } from '../../../sim/index.ts';
import { runDesign, scenarioFrom } from '../../support/short-timers.ts';
import { compose, imported } from './imported.ts';

function behind(file, text) {
  const front = { image: 'example/front', ports: ['80:80'], volumes: [`./${file}:/etc/${file}`] };
  return imported(compose({ front, one: {}, two: {}, spare: {}, old: {} }), { [file]: text });
}

const POOL =
  'upstream pool { server one; server two:80; server spare:80 max_fails=2 backup; server old:80 down; }\nproxy_pass http://pool;';
const ROUTER = behind('nginx.conf', `${POOL}\nproxy_pass http://old;`).text;
const params = { duration: '4s' };

test.each([
  ['nginx.conf', POOL],
  ['haproxy.cfg', 'backend b\n server backup one:80\n server s spare:80 check backup\n server o old:80 disabled'],
  ['Caddyfile', 'reverse_proxy one:80 spare:80 {\n lb_policy first\n}'],
  [
    'httpd.conf',
    'BalancerMember http://one\nBalancerMember http://spare status=+H\nBalancerMember http://old status=D',
  ],
])('%s names a backup', (file, text) => {
  const { backup, calls, embedded } = behind(file, text).components.front;
  expect([backup, calls.includes('old'), embedded]).toEqual([['spare'], false, undefined]);
});

test.each([
  [[], false],
  [['one'], false],
  [['one', 'two'], true],
])('with %j down, whether the backup serves is %s', (nodes, serves) => {
  const faults = schedule(nodes.map((node) => crash({ node, at: '1s' })));
  const { metrics, operations } = runDesign(ROUTER, { params, faults });
  expect(metrics.counters.some(({ scope, value }) => scope === 'spare' && value > 0)).toBe(serves);
  expect(operations.slice(-50).filter(({ outcome }) => outcome !== 'ok')).toEqual([]);
});

test('a scan fails the proxy and its backends, but not their group', () => {
  const scenario = scenarioFrom(ROUTER);
  const failed = singleFaults(scenario, baselineRun(scenario, { params })).flatMap(({ nodes }) => nodes);
  expect(new Set(failed)).toEqual(new Set(['front', 'one', 'two', 'spare', 'old']));
});

test.each(['[old]', '[one, two, spare]'])('rejects backup: %s', (names) => {
  expect(() => scenarioFrom(ROUTER.replace('backup: [spare]', `backup: ${names}`))).toThrow(/pool\.backup/);
});
