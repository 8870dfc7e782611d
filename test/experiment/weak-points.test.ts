import { describe, expect, test } from '@jest/globals';
import {
  faultImpact,
  defineActor,
  defineScenario,
  holds,
  ms,
  pairFaults,
  s,
  singleFaults,
  baselineRun,
  weakPoints,
  type NodeRef,
  type Scenario,
} from '../../sim/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';

const named = (name: string): Scenario => bundledScenarios.find((one) => one.name === name) as Scenario;

/** Returns the components, or pairs of components, whose loss takes the service down. */
const takesDown = (name: string, params: Record<string, unknown> = {}): string[] => [
  ...new Set(
    weakPoints(named(name), { params })
      .filter((damage) => damage.takesDown && damage.shared === undefined)
      .map(({ nodes }) => nodes.join(' + ')),
  ),
];

describe('weak points', () => {
  test('a single load balancer is a single point of failure, and the servers behind it are not @slow', () => {
    expect(takesDown('load-balancer-spof', { rate: 30 })).toEqual(['lb1']);
  });

  test('two load balancers that clients know take the service down only together @slow', () => {
    expect(takesDown('load-balancer-redundant', { redundancy: 'both-known', rate: 30 })).toEqual(['lb1 + lb2']);
  });

  test('a certificate that both share is a single point of failure @slow', () => {
    const scenario = named('load-balancer-redundant');
    const without = baselineRun(scenario, {
      params: { redundancy: 'both-known' },
      shared: { certificate: ['lb1', 'lb2'] },
    });
    const blows = singleFaults(scenario, without).filter(({ shared }) => shared?.is === 'named');
    const down = blows.filter((blow) => faultImpact(scenario, blow, without).takesDown);
    expect(down.map(({ kind }) => kind)).toEqual(['kill', 'pause', 'cut off']);
    expect(() => baselineRun(scenario, { shared: { certificate: ['lb3'] } })).toThrow('weakPoints.shared.certificate');
  });

  test('a zone with all components is a single point of failure if clients are elsewhere', () => {
    const scenario = named('monitoring-same-zone');
    const without = baselineRun(scenario);
    const blows = singleFaults(scenario, without).filter(({ shared }) => shared?.is === 'zone');
    expect(blows.map((blow) => faultImpact(scenario, blow, without).takesDown)).toEqual([true, true, false, true]);
  });

  test('a pair gets every kind of fault, regardless of the order of the single results', () => {
    const unhurt = { kind: 'kill', lost: 0, of: 1, takesDown: false, backAfter: 0, broke: [] } as const;
    const blows = pairFaults([
      { ...unhurt, nodes: ['b'] },
      { ...unhurt, nodes: ['a'] },
    ]);
    expect(blows.map(({ kind, nodes }) => `${kind} ${nodes}`)).toEqual([
      'kill a,b',
      'pause a,b',
      'slow a,b',
      'cut off a,b',
    ]);
  });

  test('a component that records its own operations is not a client', () => {
    expect(baselineRun(named('lift-dispatch-ack-on-arrival')).clients).toEqual(['people']);
  });

  test('the recovery time is unknown if no request follows the fault', () => {
    const scenario = named('long-polling-websocket');
    expect(faultImpact(scenario, { kind: 'kill', nodes: ['g1'] }, baselineRun(scenario)).backAfter).toBe('unknown');
  });

  test('a scenario without successful requests in the fault window is rejected', () => {
    expect(() => baselineRun(named('load-balancer-spof'), { at: '9s', for: '2s' })).toThrow('ends before the run does');
    const silent = defineScenario({
      ...named('load-balancer-spof'),
      name: 'silent',
      build: () => ({ balancers: [], clients: [] }),
      checks: () => [],
      expect: holds(),
    });
    expect(() => baselineRun(silent)).toThrow('a scenario with successful requests');
  });
});

interface Wave {
  readonly name: string;
  readonly to: string;
}

type Way = { flood(wave: Wave): void };

/** Floods a request from `from` to `to`, and the response back, along every path of a graph. */
const flooding = (edges: readonly (readonly [number, number])[], from: number, to: number): Scenario =>
  defineScenario({
    name: 'flooding',
    question: 'Does a question find its way?',
    params: {},
    duration: s(4),
    recovery: false,
    build({ world }) {
      const names = [...new Set(edges.flat())].map((n) => `n${n}`);
      const refs = new Map<string, NodeRef<Way>>(['client', ...names].map((name) => [name, world.ref<Way>(name)]));
      const all = [...edges.map(([a, b]) => [`n${a}`, `n${b}`] as const), ['client', `n${from}`] as const];
      const besides = (name: string): NodeRef<Way>[] =>
        all.flatMap(([a, b]) => (a === name ? [b] : b === name ? [a] : [])).map((one) => refs.get(one) as NodeRef<Way>);
      for (const name of names)
        world.node<{ seen: Set<string> }, Way>(refs.get(name) as NodeRef<Way>, {
          actor: defineActor<{ seen: Set<string> }, Way>({
            role: 'node',
            init: () => ({ seen: new Set() }),
            on: {
              flood({ seen }, wave, ctx) {
                if (seen.has(wave.name)) return;
                seen.add(wave.name);
                const next = wave.to === name ? { name: `${wave.name} answered`, to: 'client' } : wave;
                if (next !== wave) seen.add(next.name);
                for (const neighbour of besides(name)) ctx.send(neighbour, 'flood', next);
              },
            },
          }),
        });
      world.node<{ open: Map<string, number>; asked: number }, Way>(refs.get('client') as NodeRef<Way>, {
        actor: defineActor<{ open: Map<string, number>; asked: number }, Way>({
          role: 'client',
          init: () => ({ open: new Map(), asked: 0 }),
          start: (_state, ctx) => ctx.setTimer('ask', ms(50)),
          timers: {
            ask(state, ctx) {
              const name = `q${++state.asked}`;
              state.open.set(`${name} answered`, ctx.invoked({ f: 'ask', input: name }));
              for (const neighbour of besides('client')) ctx.send(neighbour, 'flood', { name, to: `n${to}` });
              ctx.setTimer('ask', ms(50));
            },
          },
          on: {
            flood({ open }, { name }, ctx) {
              const id = open.get(name);
              if (id !== undefined) ctx.completed(id, 'ok');
              open.delete(name);
            },
          },
        }),
      });
      return {};
    },
    checks: () => [],
    expect: holds(),
  });

/** Returns true if removing one node disconnects `from` and `to`. */
function isCut(edges: readonly (readonly [number, number])[], from: number, to: number, without: number): boolean {
  const reached = new Set([from].filter((node) => node !== without));
  for (const node of reached)
    for (const [a, b] of edges)
      for (const [x, y] of [[a, b], [b, a]]) if (x === node && y !== without) reached.add(y as number); // prettier-ignore
  return !reached.has(to);
}

const clique = (first: number): [number, number][] =>
  [0, 1, 2, 3].flatMap((i) => [0, 1, 2, 3].flatMap((j): [number, number][] => (i < j ? [[first + i, first + j]] : [])));

describe('[J2a] killing each component in turn finds the cut vertices of the graph', () => {
  /** Two cliques of four joined by a path of two nodes, and the same graph with a second path. */
  const joined: [number, number][] = [...clique(0), ...clique(6), [3, 4], [4, 5], [5, 6]];
  const uneven =
    '0-1 0-5 0-6 0-14 1-5 1-6 1-14 2-4 2-10 3-4 3-15 4-6 4-7 4-10 5-14 6-14 7-9 8-9 8-12 8-13 10-15 11-12 11-13 12-13'
      .split(' ')
      .map((edge) => edge.split('-').map(Number) as [number, number]);
  test.each([
    ['an uneven graph', uneven, [0, 4, 6, 7, 8, 9, 11]],
    ['cliques and a path', joined, [0, 3, 4, 5, 6, 9]],
    ['cliques and two ways', [...joined, [1, 7]], [0, 9]],
  ] as const)('%s', (_name, edges, expected) => {
    // Both endpoints count as cut vertices.
    const to = Math.max(...expected);
    const scenario = flooding(edges, 0, to);
    const without = baselineRun(scenario);
    const down = singleFaults(scenario, without)
      .filter(({ kind, shared }) => kind === 'kill' && shared === undefined)
      .filter((blow) => faultImpact(scenario, blow, without).takesDown)
      .map(({ nodes }) => Number(nodes[0]?.slice(1)));
    expect(down.sort((a, b) => a - b)).toEqual(expected);
    expect(expected).toEqual([...new Set(edges.flat())].filter((n) => isCut(edges, 0, to, n)).sort((a, b) => a - b));
  });
});
