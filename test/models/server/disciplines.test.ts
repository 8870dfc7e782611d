import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { constant, exponential, ms, NEVER, s, type Flow } from '../../../sim/index.ts';
import { Trace } from '../../../sim/trace/trace.ts';
import type { CallError } from '../../../sim/world/calls/call-error.ts';
import { World } from '../../../sim/world/world.ts';
import {
  adaptiveLifo,
  byPriority,
  perPriority,
  client,
  codel,
  controlledDelay,
  deficitRoundRobin,
  earliestDeadlineFirst,
  firstComeFirstServed,
  lastComeFirstServed,
  openLoop,
  processorSharing,
  serverNode,
  startTimeFair,
  type QueueDiscipline,
  type ServerOptions,
  type ServerState,
  type ServiceProtocol,
  type ServiceRequest,
  type QueuedRequest,
} from '../../../models/index.ts';
import { drive, runner } from '../../support/bare-world.ts';
import { injectIncident, type Incident } from '../../support/incident.ts';

const DISCIPLINES: readonly (() => QueueDiscipline)[] = [
  firstComeFirstServed,
  lastComeFirstServed,
  adaptiveLifo,
  byPriority,
  () => byPriority({ preemptive: true }),
  () => perPriority(controlledDelay()),
  earliestDeadlineFirst,
  deficitRoundRobin,
  () => deficitRoundRobin({ quantum: '2ms', weights: { a: 3, b: 0.5 } }),
  startTimeFair,
  () => startTimeFair({ weights: { a: 3, b: 0.5 } }),
  codel,
  () => codel({ target: '2ms', interval: '10ms' }),
  controlledDelay,
  () => controlledDelay({ order: adaptiveLifo({ threshold: 2 }) }),
  processorSharing,
];
const table = DISCIPLINES.map((make) => [make().name, make] as const);

const item = (ticket: number, rest: Partial<QueuedRequest> = {}): QueuedRequest => ({
  ticket,
  arrived: 0,
  work: ms(5),
  priority: 0,
  flow: '',
  expires: NEVER,
  ...rest,
});

describe.each(table)('%s', (_name, make) => {
  const event = fc.record({
    what: fc.constantFrom('enter', 'enter', 'next', 'leave'),
    gap: fc.nat(20),
    priority: fc.nat(2),
    flow: fc.constantFrom('a', 'b', 'c'),
    work: fc.integer({ min: 1, max: 30 }),
    within: fc.integer({ min: 1, max: 60 }),
    pick: fc.nat(),
  });

  test('returns every request that entered exactly once, and none that has left', async () => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 60 }), (events) => {
        const discipline = make();
        const state = discipline.init();
        const inside = new Set<number>();
        let now = 0;
        let tickets = 0;
        const take = (): void => {
          const { serve, drop } = discipline.next(state, now);
          for (const { ticket } of serve === undefined ? drop : [...drop, serve])
            expect(inside.delete(ticket)).toBe(true);
          if (serve === undefined) expect(inside.size).toBe(0);
        };
        for (const { what, gap, priority, flow, work, within, pick } of events) {
          now += ms(gap);
          if (what === 'enter') {
            const one = item(tickets++, { arrived: now, work: ms(work), priority, flow, expires: now + ms(within) });
            expect(discipline.patience?.(state, now) ?? 1).toBeGreaterThan(0);
            discipline.enter(state, one, now);
            inside.add(one.ticket);
          } else if (what === 'next') {
            take();
          } else {
            const ticket = pick % Math.max(1, tickets);
            expect(discipline.leave(state, ticket)).toBe(inside.delete(ticket));
          }
          expect(discipline.length(state)).toBe(inside.size);
        }
        for (let left = inside.size; left > 0; left--) take();
        expect(inside.size).toBe(0);
      }),
      { numRuns: 60 },
    );
  });

  test('in a server, every request ends once and tracing changes nothing, under crashes, pauses and slow nodes @slow', async () => {
    const incident = fc.record({
      what: fc.constantFrom<Incident['what']>('crash', 'pause', 'slow'),
      at: fc.integer({ min: 20, max: 300 }),
    });
    await fc.assert(
      fc.property(
        fc.array(incident, { maxLength: 2 }),
        fc.string({ minLength: 1 }),
        fc.integer({ min: 1, max: 3 }),
        (incidents, seed, servers) => {
          const hexes = [undefined, new Trace({})].map((trace) => {
            const world = new World({ seed, ...(trace === undefined ? {} : { trace }) });
            world.links({ latency: constant(ms(1)) });
            const service = exponential({ mean: ms(6 * servers) });
            const options = {
              servers,
              serviceTime: service,
              discipline: make(),
              queue: 20,
              maxWait: exponential({ mean: ms(200) }),
              cancellable: true,
            };
            const target = world.node('server', serverNode(options));
            const operation = (_: unknown, n: number) =>
              ({
                message: 'request',
                payload: { priority: n % 3, key: `k${n % 2}`, ...(n % 4 === 0 && { within: ms(50) }) },
              }) as const;
            const workload = openLoop({ rate: 180, operations: 60 });
            world.node('client', { actor: client<ServiceProtocol>({ target, operation, workload, timeout: '5s' }) });
            const node = world.named('server');
            for (const incident of incidents)
              injectIncident(world, world.named('server'), incident, { lasts: 60, slowdown: 4 });
            drive(world, s(30));
            const count = (name: string): number => world.metrics.counter('client', name).value;
            expect(count('ok') + count('fail') + count('info')).toBe(60);
            const { inFlight, busy, queue, running = [], shared } = node.state as ServerState;
            expect([inFlight, busy, options.discipline.length(queue), running.length]).toEqual([0, 0, 0, 0]);
            expect(shared ?? { sharing: [], joining: [], runs: false }).toEqual({
              sharing: [],
              joining: [],
              runs: false,
            });
            expect([
              node.flows.count,
              node.cpu.busy,
              node.cpu.queued,
              [...node.signals.values()].flat().length,
            ]).toEqual([0, 0, 0, 0]);
            return world.digest.hex();
          });
          expect(hexes[1]).toBe(hexes[0]);
        },
      ),
      { numRuns: 3 },
    );
  });
});

/**
 * Sends requests at the given times (ms) to a server with no network latency. Returns each outcome and its time, in
 * order of completion.
 */
function served(
  options: ServerOptions,
  requests: readonly (ServiceRequest & { readonly at?: number })[],
  slowFrom?: number,
) {
  const world = new World({ seed: 'served' });
  world.links({ latency: constant(0) });
  const target = world.node('server', serverNode({ serviceTime: '10ms', ...options }));
  world.node('app', {
    actor: runner(function* (ctx, log) {
      yield* ctx.all(
        requests.map(function* ({ at = 0, ...request }, i): Flow {
          yield* ctx.sleep(ms(at));
          let ended = 'ok';
          try {
            yield* ctx.call(target, 'request', request, { timeout: '100s' });
          } catch (error) {
            ended = (error as CallError).code;
          }
          log(`${i} ${ended} ${ctx.clock.monotonic / 1000}`);
        }),
      );
    }),
  });
  if (slowFrom !== undefined) world.at(ms(slowFrom), { fire: () => (world.named('server').cpu.slowdown = 2) });
  drive(world, s(60));
  return { lines: world.named('app').state as string[], world };
}

const orderOf = (lines: readonly string[]): number[] => lines.map((line) => Number(line.split(' ')[0]));

describe('the order of service', () => {
  const at = (n: number): { at: number }[] => Array.from({ length: n }, (_, i) => ({ at: i }));

  test('LIFO serves the oldest last', () => {
    expect(orderOf(served({ discipline: lastComeFirstServed() }, at(4)).lines)).toEqual([0, 3, 2, 1]);
  });

  test('adaptive LIFO is FIFO while the queue is short, and LIFO when it is long', () => {
    expect(orderOf(served({ discipline: adaptiveLifo({ threshold: 3 }) }, at(4)).lines)).toEqual([0, 1, 2, 3]);
    expect(orderOf(served({ discipline: adaptiveLifo({ threshold: 2 }) }, at(6)).lines)).toEqual([0, 5, 4, 3, 1, 2]);
  });

  test('priority overrides arrival order, without pre-emption', () => {
    const { lines } = served({ discipline: byPriority() }, [{ priority: 1 }, { priority: 1 }, { priority: 0, at: 5 }]);
    expect(lines).toEqual(['0 ok 10', '2 ok 20', '1 ok 30']);
  });

  test('pre-emptive priority interrupts a request, which later resumes where it stopped', () => {
    const { lines } = served({ discipline: byPriority({ preemptive: true }) }, [
      { priority: 2 },
      { priority: 2 },
      { priority: 1, at: 4 },
      { priority: 0, at: 8 },
    ]);
    expect(lines).toEqual(['3 ok 18', '2 ok 24', '0 ok 30', '1 ok 40']);
  });

  test('a pre-empted request on a slowed node resumes at the slower speed', () => {
    // Of 10 ms of work, 3.5 is done after 4 ms. The important request then takes 20 ms, and the remaining 6.5 takes 13
    // ms.
    const requests = [{ priority: 1 }, { priority: 0, at: 4 }];
    expect(served({ discipline: byPriority({ preemptive: true }) }, requests, 3).lines).toEqual(['1 ok 24', '0 ok 37']);
  });

  test('with two workers, the latest of the least important requests is pre-empted', () => {
    const requests = [{ priority: 1 }, { priority: 1 }, { priority: 0, at: 3 }];
    const { lines } = served({ servers: 2, discipline: byPriority({ preemptive: true }) }, requests);
    expect(lines).toEqual(['0 ok 10', '2 ok 13', '1 ok 17']);
  });

  test('earliest deadline first does not start expired requests', () => {
    const requests = [{}, { within: ms(100) }, { within: ms(35) }, {}, { within: ms(18) }];
    const { lines } = served({ discipline: earliestDeadlineFirst() }, requests);
    expect(orderOf(lines.filter((line) => line.includes('ok')))).toEqual([0, 4, 2, 1, 3]);
    expect(served({ discipline: earliestDeadlineFirst() }, [{}, { within: ms(8) }]).lines[0]).toBe('1 queue-timeout 8');
  });

  test.each([
    ['deficit round robin', () => deficitRoundRobin({ quantum: '10ms', weights: { b: 2 } })],
    ['start-time fair queueing', () => startTimeFair({ weights: { b: 2 } })],
  ] as const)('%s serves flows by their weights, not by their number of requests', (_name, make) => {
    const keys = ['a', 'a', 'a', 'a', 'a', 'a', 'b', 'b', 'b', 'b', 'c', 'c'];
    const { lines } = served(
      { discipline: make() },
      keys.map((key) => ({ key })),
    );
    const first = orderOf(lines)
      .slice(1, 9)
      .map((i) => keys[i]);
    expect([
      first.filter((key) => key === 'a').length,
      first.filter((key) => key === 'b').length,
      first.filter((key) => key === 'c').length,
    ]).toEqual([2, 4, 2]);
  });

  test('processor sharing serves all at once, each at its share', () => {
    // Calculated by hand: one request alone for 4 ms, then two at half speed, then three at a third.
    const { lines } = served({ discipline: processorSharing() }, [{}, { at: 4 }, { at: 8 }]);
    expect(lines).toEqual(['0 ok 20', '1 ok 28', '2 ok 30']);
    expect(
      served({ servers: 2, discipline: processorSharing() }, [{}, {}, {}]).lines.map((line) => line.slice(2)),
    ).toEqual(['ok 15', 'ok 15', 'ok 15']);
  });
});

describe('a request that cannot wait', () => {
  test('is rejected by a full queue, the queue timeout or its own maxWait', () => {
    const { lines } = served({ queue: 1, discipline: lastComeFirstServed() }, [{}, {}, {}]);
    expect(lines).toEqual(['2 queue-full 0', '0 ok 10', '1 ok 20']);
    expect(served({ maxWait: constant(ms(7)) }, [{}, {}]).lines).toEqual(['1 queue-timeout 7', '0 ok 10']);
  });

  test('can be cancelled while it is queued, and is rejected if the cancellation came first', () => {
    const world = new World({ seed: 'cancel' });
    world.links({ latency: constant(0) });
    const target = world.node('server', serverNode({ serviceTime: '10ms', cancellable: true }));
    world.node('app', {
      actor: runner(function* (ctx, log) {
        const ask = function* (id: string): Flow {
          try {
            yield* ctx.call(target, 'request', { id });
            log(`${id} ok`);
          } catch (error) {
            log(`${id} ${(error as CallError).code} ${ctx.clock.monotonic / 1000}`);
          }
        };
        ctx.send(target, 'cancel', { id: 'early' });
        const later = function* (): Flow {
          yield* ctx.sleep(ms(3));
          for (const id of ['served', 'waiting']) ctx.send(target, 'cancel', { id });
          yield* ask('early');
        };
        yield* ctx.all([ask('served'), ask('waiting'), later()]);
      }),
    });
    drive(world, s(1));
    expect(world.named('app').state).toEqual(['waiting cancelled 3', 'early cancelled 3', 'served ok']);
  });

  test('CoDel drops a request after an interval of excess delay, and then at an increasing rate', () => {
    const discipline = codel({ target: '5ms', interval: '100ms' });
    const state = discipline.init();
    const dropped: number[] = [];
    let ticket = 0;
    for (let now = 0; now < s(1); now += ms(2)) {
      // Requests arrive twice as fast as they are served, so the delay only grows.
      for (let i = 0; i < 2; i++) discipline.enter(state, item(ticket++, { arrived: now }), now);
      for (const _ of discipline.next(state, now).drop) dropped.push(now / 1000);
    }
    const gaps = dropped.slice(1).map((at, i) => at - (dropped[i] as number));
    expect(dropped[0]).toBeGreaterThanOrEqual(100);
    expect(dropped[0]).toBeLessThan(120);
    // The control law: 100 ms / √n.
    expect(gaps.slice(0, 6)).toEqual([1, 2, 3, 4, 5, 6].map((n) => expect.closeTo(100 / Math.sqrt(n), -1)));
  });

  test('controlled delay uses a long timeout for a burst and a short one for a standing queue', () => {
    const discipline = controlledDelay({ target: '5ms', interval: '100ms' });
    const state = discipline.init();
    expect(discipline.patience?.(state, ms(1_000))).toBe(ms(100));
    discipline.enter(state, item(1), ms(1_000));
    expect(discipline.patience?.(state, ms(1_050))).toBe(ms(100));
    expect(discipline.patience?.(state, ms(1_101))).toBe(ms(5));
    discipline.next(state, ms(1_101));
    expect(discipline.patience?.(state, ms(1_150))).toBe(ms(100));
  });
});

test('invalid options are rejected', () => {
  expect(() => codel({ target: '10ms', interval: '10ms' })).toThrow('codel.interval');
  expect(() => deficitRoundRobin({ weights: { a: 0 } })).toThrow('deficitRoundRobin.weights.a');
  expect(() => adaptiveLifo({ threshold: -1 })).toThrow('adaptiveLifo.threshold');
  expect(() => serverNode({ threads: 2, discipline: processorSharing() })).toThrow('server.discipline');
});
