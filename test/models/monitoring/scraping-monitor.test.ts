import { describe, expect, test } from '@jest/globals';
import { defineActor, s, type Actor, type NodeRef } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../../sim/world/world.ts';
import {
  scrapingMonitor,
  type AlertProtocol,
  type AlertNotification,
  type ScrapingMonitorState,
} from '../../../models/index.ts';
import { labelsText } from '../../../models/monitoring/promql/labels.ts';
import { drive, newWorld } from '../../support/bare-world.ts';

/** A server that counts ten requests per second and one failure. */
const busy: Actor<Record<never, never>, Record<never, never>> = {
  role: 'server',
  init: () => ({}),
  start: (_state, ctx) => ctx.setTimer('second', '100ms'),
  timers: {
    second(_state, ctx) {
      ctx.count('requests{code="200"}');
      ctx.gauge('requests in progress', 3);
      ctx.setTimer('second', '100ms');
    },
  },
};

const told = defineActor<{ heard: AlertNotification[] }, AlertProtocol>({
  role: 'pager',
  init: () => ({ heard: [] }),
  on: { alert: (state, news) => void state.heard.push(news) },
});

const rules = (...lines: readonly string[]): string =>
  ['groups:', '  - name: g', '    rules:', ...lines.map((line) => `      - ${line}`)].join('\n');

interface Watched {
  readonly world: World;
  readonly state: () => ScrapingMonitorState;
  /** Returns the last value of each series of a metric. */
  readonly last: (metric: string) => Readonly<Record<string, number | null | undefined>>;
}

function watched(text: string, more: Partial<Parameters<typeof scrapingMonitor>[0]> = {}): Watched {
  const world = newWorld();
  const servers = ['a', 'b'].map((name) => world.node(name, { actor: busy }) as NodeRef);
  world.node('pager', { actor: told });
  world.node('m', { actor: scrapingMonitor({ jobs: { web: servers }, rules: text, ...more }) });
  const state = (): ScrapingMonitorState => world.named('m').state as ScrapingMonitorState;
  const last = (metric: string) =>
    Object.fromEntries(
      [...(state().head.get(metric)?.values() ?? [])].map(({ labels, values }) => [labelsText(labels), values.at(-1)]),
    );
  return { world, state, last };
}

describe('a scraping monitor', () => {
  test('names series by Prometheus conventions, with job and instance labels', () => {
    const { world, last } = watched(rules('{ record: x, expr: 1 }'));
    drive(world, s(3.05));
    expect(last('requests_total')).toEqual({
      'requests_total{code="200", instance="a", job="web"}': 30,
      'requests_total{code="200", instance="b", job="web"}': 25,
    });
    expect(last('requests_in_progress')).toMatchObject({ 'requests_in_progress{instance="a", job="web"}': 3 });
    expect(last('x')).toEqual({ x: 1 });
  });

  test('handles a counter reset after a restart', () => {
    const { world, last } = watched(rules('{ record: r, expr: "increase(requests_total[10s])" }'));
    drive(world, s(4.05));
    crash(world, world.named('a'));
    restart(world, world.named('a'));
    drive(world, s(10.05));
    // It misses 100 ms of boot time and the increments since the last scrape.
    expect(last('r')['r{code="200", instance="a", job="web"}']).toBeGreaterThan(95);
    expect(last('r')['r{code="200", instance="a", job="web"}']).toBeLessThan(101);
  });

  test('marks the series of a dead process as stale, and reports it as down', () => {
    const { world, last } = watched(rules('{ record: n, expr: count(requests_total) }'));
    drive(world, s(3.05));
    expect(last('n')).toEqual({ n: 2 });
    crash(world, world.named('a'));
    drive(world, s(6.05));
    expect(last('up')).toEqual({ 'up{instance="a", job="web"}': 0, 'up{instance="b", job="web"}': 1 });
    expect(last('requests_total')).toMatchObject({ 'requests_total{code="200", instance="a", job="web"}': null });
    expect(last('n')).toEqual({ n: 1 });
  });

  test('sends an alert with its labels, repeats it while it fires, and resolves it', () => {
    const alert = '{ alert: Down, expr: up == 0, for: 1s, labels: { severity: page, who: "{{ $labels.instance }}" } }';
    const world = newWorld();
    const server = world.node('a', { actor: busy });
    const pager = world.node('pager', { actor: told });
    const jobs = { web: [server] };
    world.node('m', { actor: scrapingMonitor({ jobs, rules: rules(alert), notify: [pager], resendInterval: '2s' }) });
    drive(world, s(3.05));
    crash(world, world.named('a'));
    drive(world, s(8.05));
    restart(world, world.named('a'));
    drive(world, s(12));
    const labels = { alertname: 'Down', instance: 'a', job: 'web', severity: 'page', who: 'a' };
    const heard = (world.named('pager').state as { heard: AlertNotification[] }).heard;
    const fires = { name: 'Down', isFiring: true, labels, lasts: s(8) };
    expect(heard).toEqual([fires, fires, { name: 'Down', isFiring: false, labels }]);
    expect((world.named('m').state as ScrapingMonitorState).told).toHaveLength(2);
  });

  test('discards a scrape that exceeds the sample limit', () => {
    const { world, last } = watched(rules('{ record: x, expr: 1 }'), { sampleLimit: 1 });
    drive(world, s(2.05));
    expect(last('up')).toMatchObject({ 'up{instance="a", job="web"}': 0 });
    expect(last('requests_total')).toEqual({});
  });

  test('runs out of memory with too many series', () => {
    const { world } = watched(rules('{ record: x, expr: 1 }'), { maxSeries: 5 });
    drive(world, s(2));
    expect(world.named('m').status).toBe('crashed');
  });

  test('continues when a rule cannot be evaluated', () => {
    const { world, last } = watched(rules('{ record: x, expr: up / on (job) up }', '{ record: y, expr: sum(up) }'));
    drive(world, s(2.05));
    expect(last('x')).toEqual({});
    expect(last('y')).toEqual({ y: 2 });
    expect(world.metrics.counter('m', 'failed rules').value).toBeGreaterThan(0);
  });
});

describe('rules', () => {
  test.each([
    ['groups: []\nrule_files: []', 'rules', 'groups'],
    ['groups: [{ name: a, rules: [{ alert: A, expr: "up ==" }] }]', 'rules.groups[0].rules[0].expr:1:6', 'a metric'],
    ['groups: [{ name: a, rules: [{ alert: A, record: b, expr: up }] }]', 'rules.groups[0].rules[0]', 'either'],
    ['groups: [{ name: a, rules: [{ alert: A, expr: "up[5m]" }] }]', 'rules.groups[0].rules[0].expr', 'not a range'],
    ['groups: [{ name: a, rules: [{ alert: A, expr: up, for: 5 }] }]', 'rules.groups[0].rules[0].for', 'a duration'],
    [
      'groups: [{ name: a, rules: [{ record: a, expr: up, for: 5m }] }]',
      'rules.groups[0].rules[0].for',
      'only alerting rules',
    ],
    ['groups: [{ name: a, rules: [{ alert: A, exp: up }] }]', 'rules.groups[0].rules[0].exp', 'expr'],
    ['groups: [{ name: a, limit: 3, rules: [] }]', 'rules.groups[0].limit', 'interval'],
    ['groups: [{ name: a, rules: [] }, { name: a, rules: [] }]', 'rules.groups[1].name', 'a unique name'],
    ['groups: [', 'rules:', 'YAML'],
  ])('%s is rejected at %s', (text, field, expected) => {
    const make = () => scrapingMonitor({ jobs: { a: [{ id: 'a', index: 0 }] }, rules: text });
    expect(make).toThrow(
      expect.objectContaining({ field: expect.stringContaining(field), message: expect.stringContaining(expected) }),
    );
  });
});
