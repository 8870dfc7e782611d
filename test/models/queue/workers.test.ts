import { describe, expect, test } from '@jest/globals';
import { deployableWorker, queueAutoscaler, queueWorker, scalableWorker, workQueue } from '../../../models/index.ts';
import { constant, ms, slow } from '../../../sim/index.ts';
import { rejectedField, repeat, Rig } from '../rig.ts';

/** Jobs take 10 ms, with a pause of 10 ms between generated ones. `configure` returns more options. */
function working(configure = () => ({}), wrap = (worker) => worker) {
  const rig = new Rig();
  const queue = rig.node('queue', workQueue({ visibilityTimeout: '500ms' }));
  const db = rig.stub('db');
  const locks = rig.stub('locks', () => ({ token: 7, term: ms(50) }));
  const lock = { service: [locks.ref], resource: 'r' };
  const base = { serviceTime: constant(ms(10)), pause: constant(ms(10)), calls: [{ target: db.ref }] };
  const worker = rig.node('w', wrap(queueWorker({ ...base, ...configure({ queue, lock }) })));
  const publish = (id, body = { op: 'write', key: 'k' }) => rig.call(queue, 'publish', { id, body });
  const jobs = () => rig.operations.map((one) => `${one.outcome} ${one.invokedAt / 1_000}-${one.completedAt / 1_000}`);
  return {
    rig,
    queue,
    db,
    locks,
    worker,
    publish,
    jobs,
    starts: () => rig.operations.map((one) => one.invokedAt / 1_000),
  };
}

const callsOf = ({ calls }) => calls.map(({ at, payload }) => ({ at, ...payload }));

describe('a worker with a queue', () => {
  test('passes the idempotency key of a message on, and acknowledges it', () => {
    const { rig, queue, db, worker, publish } = working(({ queue }) => ({ queue, concurrency: 2 }));
    const load = () => [
      rig.phase(worker),
      rig.gauge(worker, 'concurrency.busy'),
      rig.gauge(worker, 'concurrency.size'),
    ];
    publish('m');
    expect(load()).toEqual(['working', 1, 2]);
    rig.wait(20);
    publish('n/1', { op: 'do', operation: 'n' });
    rig.wait(20);
    publish('o', null);
    rig.wait(1_000);
    expect(callsOf(db)).toMatchObject([
      { at: 10, op: 'do', key: 'k', operation: 'm' },
      { operation: 'n' },
      { operation: 'o' },
    ]);
    expect(rig.operations[0]).toMatchObject({ f: 'process', key: 'queue', input: 'm', background: true });
    expect([load(), rig.state(worker).done, rig.call(queue, 'depth')]).toEqual([['idle', 0, 2], 3, 0]);
  });

  test('with reads, it reads before its CPU time', () => {
    const { rig, db, publish } = working(({ queue }) => ({ queue, reads: true }));
    publish('m');
    rig.wait(20);
    expect(callsOf(db)).toMatchObject([
      { at: 0, op: 'read', key: 'k' },
      { at: 10, op: 'do' },
    ]);
  });

  test('pauses after a failed job, which is delivered again', () => {
    const { rig, db, worker, publish, jobs } = working(({ queue }) => ({ queue }));
    db.failure = 'full';
    [...'mn'].forEach((id) => publish(id));
    rig.wait(15);
    db.failure = undefined;
    rig.wait(1_000);
    expect([jobs(), rig.counts(worker, 'done', 'failed')]).toEqual([
      ['fail 0-10', 'ok 20-30', 'ok 500-510'],
      [2, 1],
    ]);
  });

  test('holds its lock for a read and a write with the fencing token', () => {
    const { rig, db, locks, publish } = working((options) => options);
    publish('m');
    rig.wait(100);
    expect(locks.calls.map(({ at }) => at)).toEqual([0, 10]);
    expect(callsOf(db)).toMatchObject([
      { at: 0, op: 'read', key: 'r', token: 7 },
      { at: 10, op: 'write', key: 'r', value: 'm', operation: 'm', token: 7 },
    ]);
  });
});

describe('a worker without a queue', () => {
  test('generates jobs between from and until, with new ids after a restart', () => {
    const { rig, db, worker, starts } = working(() => ({ from: '100ms', until: '160ms' }));
    rig.wait(50);
    rig.restart(worker);
    rig.wait(1_000);
    expect(starts()).toEqual([100, 120, 140]);
    expect(callsOf(db).map(({ op, operation }) => [op, operation.slice(-2)])).toEqual(
      repeat(3, (i) => ['do', `.${i + 1}`]),
    );
    expect([
      rig.operations[0].key,
      rig.gauge(worker, 'concurrency.busy'),
      rig.gauge(worker, 'concurrency.size'),
    ]).toEqual(['w', undefined, undefined]);
  });

  test.each([
    ['uses half of each lease', {}, {}, [0, 10, 20, 90, 100]],
    ['gives the lock back after a failed job', { failure: 'full' }, {}, [0, 60]],
    ['does nothing without the lock', {}, { failure: 'held' }, []],
  ])('with a lock, it %s', (_, ofDb, ofLocks, expected) => {
    const { rig, db, locks, starts } = working(({ lock }) => ({ lock, until: '110ms' }));
    Object.assign(db, ofDb);
    Object.assign(locks, ofLocks);
    rig.wait(500);
    expect(starts()).toEqual(expected);
  });
});

describe('a job', () => {
  const failedShare = ({ rig }) => (rig.wait(20_000), rig.counts({ id: 'w' }, 'failed')[0] / rig.operations.length);

  test.each([{ poison: 0.3 }, { errorRate: 0.3 }])('fails as often as %j says', (options) => {
    expect(failedShare(working(() => options))).toBeCloseTo(0.3, 1);
  });

  test('fails with the error rate of its worker or of its version', () => {
    const options = { errorRate: 0.2, versions: { v1: { errorRate: 0.5 } } };
    const setting = working(
      () => options,
      (worker) => deployableWorker({ worker, version: 'v1' }),
    );
    expect(failedShare(setting)).toBeCloseTo(0.6, 1);
    const [done, failed] = setting.rig.counts(setting.worker, 'done', 'failed');
    expect(setting.rig.call(setting.worker, 'report')).toMatchObject({ served: done + failed, failed });
  });

  test('waits for its latency, and a slow fault stretches both parts', () => {
    const { rig, jobs } = working(() => ({ latency: constant(ms(5)), until: '30ms' }));
    rig.wait(20);
    rig.inject(slow, { node: 'w', factor: 3, for: '1s' });
    rig.wait(100);
    expect(jobs()).toEqual(['ok 0-15', 'ok 25-70']);
  });

  test.each([0, -1, Infinity, NaN])('the slowdown %d is rejected', (slowdown) => {
    expect(rejectedField(() => queueWorker({ versions: { v: { slowdown } } }))).toBe('queueWorker.versions.v.slowdown');
  });
});

describe('a scalable worker', () => {
  function scalable(options, configure) {
    const setting = working(configure, (worker) => scalableWorker({ worker, ...options }));
    const { rig, worker } = setting;
    const order = (at, running, ifChanged) => [rig.until(at), rig.call(worker, 'setRunning', { running, ifChanged })];
    return { ...setting, order, isRunning: () => rig.gauge(worker, 'running') };
  }

  test('finishes its job when it is stopped, stays stopped after a restart, and starts again', () => {
    const { rig, worker, order, jobs, isRunning } = scalable();
    rig.wait(0);
    expect(isRunning()).toBe(1);
    order(25, false);
    rig.until(60);
    rig.restart(worker);
    expect([isRunning(), ...rig.counts(worker, 'drained')]).toEqual([0, 1]);
    order(100, true);
    rig.until(125);
    expect([jobs(), isRunning()]).toEqual([['ok 0-10', 'ok 20-30', 'ok 110-120'], 1]);
  });

  test.each([
    ['one order', [[0, true]], [100]],
    [
      'a repeated order',
      [
        [0, true],
        [50, true],
        [60, true, true],
      ],
      [100],
    ],
    [
      'a cancelled order',
      [
        [0, true],
        [50, false, true],
      ],
      [],
    ],
    [
      'an order after a cancelled one',
      [
        [0, true],
        [20, false],
        [50, true, true],
      ],
      [150],
    ],
  ])('takes its start-up time after %s', (_, orders, expected) => {
    const { rig, worker, order, publish, starts } = scalable({ running: false, startUp: '100ms' }, ({ queue }) => ({
      queue,
    }));
    publish('m');
    rig.restart(worker);
    for (const one of orders) order(...one);
    rig.until(500);
    expect(starts()).toEqual(expected);
  });

  test.each([
    [true, true, 0],
    [true, false, 1],
    [undefined, true, 1],
  ])('an order with ifChanged: %s and running: %s writes %i times', (ifChanged, running, writes) => {
    const rig = new Rig();
    const worker = rig.node('w', scalableWorker({ worker: queueWorker({}) }), { fsync: 5 });
    expect(Math.sign(rig.time(worker, 'setRunning', { running, ifChanged }))).toBe(writes);
  });

  test.each([
    ['20ms', 'info 0-50', [1, 0]],
    ['80ms', 'ok 0-100', [0, 1]],
  ])('with a grace period of %s, a job ends as %s', (grace, job, counts) => {
    const { rig, worker, order, jobs } = scalable({}, () => ({ grace, serviceTime: constant(ms(100)) }));
    order(30, false);
    rig.wait(500);
    expect([jobs(), rig.counts(worker, 'cut-off', 'drained')]).toEqual([[job], counts]);
  });
});

describe('a deployable worker', () => {
  const versions = { v2: { slowdown: 3 }, v3: { serviceTime: constant(ms(1)) } };

  function deployable(configure = () => ({}), inner = (worker) => worker) {
    const wrap = (worker) => deployableWorker({ worker: inner(worker), version: 'v1', startUp: '100ms' });
    const setting = working((parts) => ({ versions, ...configure(parts) }), wrap);
    const { rig, worker } = setting;
    const deploy = (at, version) => [rig.until(at), rig.call(worker, 'deploy', { version })];
    return { ...setting, deploy, report: (at) => (rig.until(at), rig.call(worker, 'report')) };
  }

  test('finishes its job, restarts with the new version, and keeps that after a crash', () => {
    const { rig, worker, deploy, report, jobs } = deployable();
    deploy(15, 'v1');
    expect(report(15)).toEqual({ version: 'v1', isReady: true, served: 1, failed: 0 });
    deploy(25, 'v2');
    expect([report(29), report(129)]).toMatchObject([
      { version: 'v1', isReady: false },
      { version: 'v2', isReady: false, served: 0 },
    ]);
    expect(report(175)).toEqual({ version: 'v2', isReady: true, served: 1, failed: 0 });
    expect(jobs()).toEqual(['ok 0-10', 'ok 20-30', 'ok 140-170']);
    rig.restart(worker);
    expect(report(210)).toEqual({ version: 'v2', isReady: true, served: 1, failed: 0 });
  });

  test.each([
    [27, 130],
    [50, 230],
  ])('after a second order at %i ms, it is ready at %i ms', (at, readyAt) => {
    const { deploy, report, jobs } = deployable();
    deploy(25, 'v2');
    deploy(at, 'v3');
    expect([report(readyAt - 1).isReady, report(readyAt + 15)]).toMatchObject([
      false,
      { version: 'v3', isReady: true },
    ]);
    expect(jobs().at(-1)).toBe(`ok ${readyAt + 10}-${readyAt + 11}`);
  });

  test('waits for its open poll, and then takes the messages that have arrived', () => {
    const { rig, deploy, publish, jobs } = deployable(({ queue }) => ({ queue, wait: '50ms' }));
    deploy(10, 'v2');
    rig.until(60);
    publish('m');
    rig.until(500);
    expect(jobs()).toEqual(['ok 150-180']);
  });

  test('changes its version at once while it is scaled in', () => {
    const { deploy, report } = deployable(undefined, (worker) => scalableWorker({ worker, running: false }));
    deploy(0, 'v2');
    expect(report(0)).toMatchObject({ version: 'v2', isReady: true });
  });
});

describe('an autoscaler', () => {
  function scaling(options) {
    const rig = new Rig();
    const queue = rig.stub('queue', () => queue.depth);
    const workers = repeat(4, (i) => rig.stub(`w${i}`));
    const given = { queue: queue.ref, workers: workers.map(({ ref }) => ref), instances: 1, max: 4, every: '1s' };
    const scaler = rig.node('scaler', queueAutoscaler({ ...given, stabilise: '2500ms', ...options }));
    const running = () => workers.filter(({ calls }) => calls.at(-1).payload.running).length;
    /** Returns the number of running workers after each evaluation. */
    const follow = (...depths) => depths.map((depth) => ((queue.depth = depth), rig.wait(1_000), running()));
    return { rig, queue, workers, scaler, running, follow };
  }

  test('scales up at once, and down after the stabilisation window', () => {
    const { rig, workers, scaler, follow } = scaling({ min: 0 });
    expect(follow(5, 15, 100, 0, 0, 0, 3)).toEqual([1, 3, 4, 4, 4, 0, 1]);
    expect([rig.phase(scaler), ...rig.counts(scaler, 'scaled')]).toEqual(['1 instances', 4]);
    expect(workers[0].calls[0]).toEqual({ at: 0, message: 'setRunning', payload: { running: true, ifChanged: true } });
  });

  test('keeps its first count for the stabilisation window', () => {
    expect(scaling({ instances: 3 }).follow(0, 0, 0)).toEqual([3, 3, 1]);
  });

  test('keeps its count while the queue fails, and after a restart', () => {
    const { rig, queue, scaler, follow } = scaling({ depth: 10 });
    follow(30);
    queue.failure = 'down';
    rig.restart(scaler);
    expect(follow(0, 0, 0, 0)).toEqual([3, 3, 3, 3]);
    queue.failure = undefined;
    expect(follow(0)).toEqual([1]);
  });

  test('an order sets its minimum, within the number of workers', () => {
    const { rig, scaler, running, follow } = scaling();
    const order = (instances) => rig.call(scaler, 'scale', { instances }) ?? running();
    expect([-1, 5, 1.5, 0, 4, 2].map(order)).toEqual(['bad-count', 'bad-count', 'bad-count', 0, 4, 2]);
    expect(follow(0, 0, 0, 0)).toEqual([2, 2, 2, 2]);
  });

  test.each([
    [[], 2],
    [[0], 3],
    [[2, 3], 2],
  ])('with replaceDown and the workers %j down, it runs %i', (down, expected) => {
    const { workers, follow } = scaling({ instances: 2, replaceDown: true });
    for (const i of down) workers[i].failure = 'down';
    expect(follow(10)).toEqual([expected]);
  });

  test.each([
    [{ max: 5 }, 'queueAutoscaler.max'],
    [{ instances: 5 }, 'queueAutoscaler.instances'],
    [{ instances: 0 }, undefined],
  ])('%j is rejected at %s', (options, field) => expect(rejectedField(() => scaling(options))).toBe(field));
});

test('a job that is cut off frees its core', () => {
  const options = { grace: '10ms', serviceTime: constant(ms(100)), pause: constant(0) };
  const { rig, worker, jobs } = working(
    () => options,
    (inner) => scalableWorker({ worker: inner }),
  );
  rig.wait(20);
  for (const running of [false, true]) {
    rig.call(worker, 'setRunning', { running });
    rig.wait(20);
  }
  rig.until(150);
  expect(jobs().slice(0, 2)).toEqual(['info 0-30', 'ok 40-140']);
});

test.each([
  ['scalable', (worker) => scalableWorker({ worker })],
  ['deployable', (worker) => deployableWorker({ worker, version: 'v' })],
])('a %s worker runs after a restart, with new ids', (_, wrap) => {
  const { rig, worker } = working(undefined, wrap);
  rig.wait(15);
  rig.restart(worker);
  rig.wait(15);
  expect(new Set(rig.operations.map(({ input }) => input)).size).toBe(2);
});

test('orders and reports are control messages, which faults of requests spare', () => {
  const queue = { id: 'queue', index: 0 };
  const worker = queueWorker({});
  const actors = [
    workQueue(),
    scalableWorker({ worker }),
    deployableWorker({ worker, version: 'v' }),
    queueAutoscaler({ queue, workers: [queue], instances: 1, max: 1 }),
  ];
  expect(actors.map(({ controlMessages }) => controlMessages.join())).toEqual([
    'health,depth',
    'health,setRunning',
    'health,deploy,report',
    'health,scale',
  ]);
});
