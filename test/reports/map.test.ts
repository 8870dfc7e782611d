import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { nodeAt } from '../../reports/map/snapshot.ts';
import { mapSvg } from '../../reports/map/svg.ts';
import { frameOf } from '../../reports/map/frame.ts';
import { layoutOf } from '../../reports/map/layout.ts';
import { type MapData, mapOf } from '../../reports/map/map-data.ts';
import type { MapNode } from '../../reports/map/map-nodes.ts';
import { boxesOf } from '../../reports/map/boxes.ts';
import { listComponents } from '../../sim/run/components.ts';
import { describeMap, mapTable } from '../../reports/map/description.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import {
  crash,
  defineActor,
  defineScenario,
  holds,
  ms,
  run,
  s,
  type RunResult,
  type Scenario,
} from '../../sim/index.ts';

const resultOf = (name: string): RunResult => {
  const scenario = bundledScenarios.find((one) => one.name === name) as Scenario;
  return run(scenario, { seed: scenario.seed, record: true });
};
const mapFor = (name: string): MapData => mapOf(resultOf(name)) as MapData;
const nodeOf = ({ parts }: MapData, id: string): MapNode =>
  parts.flatMap(({ nodes }) => nodes).find((node) => node.id === id) as MapNode;
const sum = (values: readonly number[] = []): number => values.reduce((a, b) => a + b, 0);

const graphs = fc.integer({ min: 1, max: 12 }).chain((count) => {
  const box = fc.integer({ min: 0, max: count - 1 });
  const arrow = fc.record({ from: box, to: box, weight: fc.nat(100) }).filter(({ from, to }) => from !== to);
  return fc.record({
    boxes: fc.array(fc.record({ size: fc.integer({ min: 20, max: 200 }) }), { minLength: count, maxLength: count }),
    arrows: fc.array(arrow, { maxLength: count === 1 ? 0 : 24 }),
  });
});

const SPACING = { gap: 10, passing: 4, perRow: 3 };

describe('the layout of a map', () => {
  test('has no overlapping boxes, and no arrows through boxes', async () => {
    await fc.assert(
      fc.property(graphs, ({ boxes, arrows }) => {
        const { boxes: placed, arrows: ways, size } = layoutOf(boxes, arrows, SPACING);
        const spots = placed.map((spot, i) => ({ ...spot, half: (boxes[i]?.size ?? 0) / 2 }));
        for (const [i, a] of spots.entries()) {
          expect(spots.filter(({ layer }) => layer === a.layer).length).toBeLessThanOrEqual(SPACING.perRow);
          expect(a.middle - a.half).toBeGreaterThan(-0.01);
          expect(a.middle + a.half).toBeLessThan(size + 0.01);
          for (const b of spots.slice(i + 1))
            if (a.layer === b.layer) expect(Math.abs(a.middle - b.middle)).toBeGreaterThan(a.half + b.half + 9.99);
          for (const { layer, middle } of ways.flat())
            if (layer === a.layer) expect(Math.abs(a.middle - middle)).toBeGreaterThan(a.half);
        }
      }),
    );
  });

  test('routes acyclic arrows forwards, through every intermediate layer', async () => {
    await fc.assert(
      fc.property(graphs, ({ boxes, arrows }) => {
        const onwards = arrows.map(({ from, to, weight }) => ({
          from: Math.min(from, to),
          to: Math.max(from, to),
          weight,
        }));
        const { boxes: placed, arrows: ways } = layoutOf(boxes, onwards, SPACING);
        for (const [i, { from, to }] of onwards.entries()) {
          const first = placed[from]?.layer ?? 0;
          const last = placed[to]?.layer ?? 0;
          expect(last).toBeGreaterThan(first);
          expect(ways[i]?.map(({ layer }) => layer)).toEqual(
            Array.from({ length: last - first - 1 }, (_, passed) => first + passed + 1),
          );
        }
      }),
    );
  });
});

describe('the map of a run', () => {
  const groupComponents = (nodes: { id: string; role: string }[]) => boxesOf(listComponents(nodes));

  test('groups instances into a component, and separates components of one role by name', () => {
    const nodes = ['api.1', 'api.2', 'web.1', 'web.2', 'db'].map((id) => ({ id, role: 'server' }));
    expect(groupComponents(nodes).map(({ name, ids }) => [name, ids.length])).toEqual([
      ['api', 2],
      ['web', 2],
      ['db', 1],
    ]);
    const numbered = ['n1', 'n2', 'c1'].map((id) => ({ id, role: id.startsWith('n') ? `store ${id}` : 'client' }));
    expect(groupComponents(numbered).map(({ name }) => name)).toEqual(['store', 'c1']);
  });

  test('keeps 40 services apart under unique names, and leaves out controllers', () => {
    const names = Array.from({ length: 40 }, (_, i) => `svc${i}`);
    const ids = names.flatMap((name, i) => (i % 2 === 0 ? [name] : [`${name}.1`, `${name}.2`, `${name}.controller`]));
    const parts = groupComponents([
      ...ids.map((id) => ({ id, role: id.endsWith('controller') ? 'controller' : 'server' })),
      { id: 'operator.actions', role: 'runbook' },
    ]);
    expect(parts.map(({ name }) => name)).toEqual(names);
    expect(parts.flatMap((part) => part.ids)).toHaveLength(60);
    const twins = groupComponents(['a1', 'a2', 'b1', 'b2'].map((id) => ({ id, role: 'store' })));
    expect(new Set(twins.map(({ name }) => name)).size).toBe(2);
  });

  test('merges very many components into a few boxes without losing a node', () => {
    const nodes = Array.from({ length: 300 }, (_, i) => ({
      id: `${String.fromCharCode(97 + (i % 26))}x${i}z`,
      role: `r${i}q`,
    }));
    const parts = groupComponents(nodes);
    expect(parts.length).toBeLessThanOrEqual(100);
    expect(new Set(parts.flatMap(({ ids }) => ids)).size).toBe(300);
  });

  test('shows the faulty nodes of a large component, and counts all nodes', () => {
    const result = resultOf('canary');
    const ids = Array.from({ length: 500 }, (_, i) => `web${i + 1}`);
    const nodes = ids.map((id) => ({ id, role: 'web', zone: 'a', region: 'r', phase: 'web', status: 'up' }));
    const fault = { id: 'F1', text: 'crash web400', at: 0, until: s(5), nodes: ['web400'], effects: 1 };
    const map = mapOf({ ...result, components: listComponents(nodes), nodes, faults: [fault] }) as MapData;
    expect(map.parts).toMatchObject([{ name: 'web', count: 500 }]);
    expect(map.parts[0]?.nodes.map(({ id }) => id)).toContain('web400');
    expect(JSON.stringify(map).length).toBeLessThan(20_000);
  });

  test('includes all traffic between nodes @slow', () => {
    const result = resultOf('gray-failure-round-robin');
    const sent = (result.traffic?.links ?? []).map(({ calls, messages }) => sum(calls) + sum(messages));
    expect(sum((mapOf(result) as MapData).links.map((link) => sum(link.sent)))).toBe(sum(sent));
  });

  test('shows when nodes are leading, partitioned or down @slow', () => {
    const split = mapFor('split-brain');
    const cut = split.faults[0] as MapData['faults'][number];
    const during = (cut.at + cut.until) / 2;
    expect(nodeAt(split, nodeOf(split, 'n1'), during).text).toBe('primary, partitioned');
    expect(nodeAt(split, nodeOf(split, 'n3'), during)).toMatchObject({ text: 'primary', tone: 'lead' });
    expect(nodeAt(split, nodeOf(split, 'n2'), cut.at - s(1)).text).toBe('');
    const dead = mapFor('dead-backend');
    expect(nodeAt(dead, nodeOf(dead, 's1'), (dead.faults[0]?.at ?? 0) + s(0.5)).text).toBe('crashed');
  });

  test('shows which backends a load balancer has ejected @slow', () => {
    const map = mapFor('dead-backend-health-checks');
    const dead = nodeOf(map, 's1');
    const [from = 0, until = 0] = dead.ejected?.[0] ?? [];
    // Health checks mark it down before its ejection ends, and up again after it restarts.
    expect(dead.ejected).toHaveLength(1);
    expect(until - from).toBeGreaterThan(s(3));
    // It has restarted, but no health check has reached it yet.
    expect(nodeAt(map, dead, until - ms(20))).toMatchObject({ text: 'ejected', tone: 'warn' });
    expect(nodeAt(map, dead, until + ms(20)).text).not.toBe('ejected');
  });

  test('names the nodes that are down or starting, also after their fault has ended', () => {
    const ids = ['<a>', 'n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
    const actor = defineActor({
      role: 'server',
      init: () => ({}),
      start: (_state, ctx) => ctx.setTimer('tick', ms(10)),
      timers: { tick: (_state, ctx) => ctx.setTimer('tick', ms(10)) },
    });
    const scenario = defineScenario({
      name: 'reboot',
      question: 'Which nodes are up?',
      duration: '10s',
      build({ world }) {
        for (const id of [...ids, 'witness']) world.node(id, { actor, bootTime: '2s' });
        return {};
      },
      faults: () => [
        crash({ node: '<a>', at: '1s', for: '1s' }),
        ...ids.map((node) => crash({ node, at: '5s', for: '1s' })),
      ],
      checks: () => [],
      expect: holds(),
    });
    const map = mapOf(run(scenario, { seed: '1', traffic: true })) as MapData;
    const wordsAt = (at) => describeMap(map, ms(at)).text.replace(/<[^>]*>|[\u2066-\u2069]/g, '');
    expect(wordsAt(1_500)).toContain('Down: &lt;a&gt;');
    expect(wordsAt(3_000).trim()).toBe('Starting: &lt;a&gt;');
    expect(wordsAt(4_500).trim()).toBe('No active faults.');
    expect(wordsAt(7_000).trim()).toBe('Starting: &lt;a&gt;, n1, n2, n3, n4 and 2 more');
  });

  test('opens at the time when the most requests fail @slow', () => {
    const { opening, faults } = mapFor('retry-storm');
    expect(opening).toBeGreaterThan(faults[0]?.at ?? 0);
  });

  test('flows from left to right on a wide screen, and downwards on a phone @slow', () => {
    const map = mapFor('wasted-work');
    const wide = frameOf(map, 1_300);
    const narrow = frameOf(map, 360);
    expect(wide.width).toBeLessThanOrEqual(1_300);
    expect(narrow.width).toBeLessThanOrEqual(360);
    expect([wide.down, narrow.down]).toEqual([false, true]);
    expect(wide.arrows.every(({ towards }) => towards === 'right')).toBe(true);
  });

  test('escapes names in the drawing and in the table', () => {
    const { bins, end } = mapFor('canary');
    const name = '<img src=x>';
    const zeros = Array.from({ length: bins.count }, () => 1);
    const link = { from: 0, to: 1, sent: zeros, ended: zeros, bad: zeros, word: 'fail' as const };
    const parts = [name, 'b'].map((id) => ({ name: id, role: name, count: 1, nodes: [{ id, queue: zeros }] }));
    const fault = { id: name, text: name, word: name, nodes: ['b'], at: 0, until: end };
    const map: MapData = { bins, end, parts, links: [link], faults: [fault], opening: 0 };
    for (const { text } of [mapSvg(map, frameOf(map, 900), 1), mapTable(map, 1)]) {
      expect(text).not.toContain('<img');
      expect(text).toContain('&lt;img');
    }
  });
});

test('a server whose threads are all in use shows them instead of its idle CPU', () => {
  const scenario = bundledScenarios.find(({ name }) => name === 'cascading-failure');
  const map = mapOf(run(scenario, { seed: scenario.seed, traffic: true }));
  const reviews = nodeOf(map, 'reviews');
  expect(nodeAt(map, reviews, s(6.3))).toMatchObject({ text: expect.stringContaining('threads full'), tone: 'warn' });
  expect(nodeAt(map, reviews, s(2)).tone).toBe('calm');
});
