/**
 * Drives models step by step from a test. Messages and fsyncs take no time, so a test can assert exact times. All times
 * are in ms.
 */
import { constant, defineActor, ms, reject } from '../../sim/index.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { Trace } from '../../sim/trace/trace.ts';
import { crash, restart } from '../../sim/world/nodes/lifecycle.ts';
import { World } from '../../sim/world/world.ts';
import { drive } from '../support/bare-world.ts';

/** A call has ended by then, at the latest. */
const LONGEST_CALL = 60_000;

export class Rig {
  /** `options` are those of a world. With `narrated`, the run is recorded, and `said` collects the models' sentences. */
  constructor({ narrated = false, ...options } = {}) {
    this.said = [];
    const trace = narrated
      ? Object.assign(new Trace(), { addSentence: (_at, _node, text) => this.said.push(text) })
      : undefined;
    this.world = new World({ seed: 'rig', trace, ...options });
    this.world.links({ latency: constant(0), betweenZones: {}, betweenRegions: {} });
    this.node('tester', defineActor({ role: 'client', init: () => ({}) }));
  }

  get now() {
    return this.world.now / 1_000;
  }

  get operations() {
    return this.world.history.operations;
  }

  /** Adds a node. `fsync` is the time of its disk. */
  node(id, actor, { fsync = 0, ...options } = {}) {
    return this.world.node(id, { actor, disk: { fsync: constant(ms(fsync)) }, bootTime: 0, ...options });
  }

  /**
   * Adds a node that records its calls. The test can change `respond`, `delay`, and `failure`, which is the code of a
   * rejection or an error. A response is computed when the request arrives.
   */
  stub(id, respond = () => ({ by: id })) {
    const stub = { calls: [], respond, delay: 0, failure: undefined };
    const forward = function* (message, payload, ctx) {
      const { delay, failure } = stub;
      stub.calls.push({ at: ctx.clock.monotonic / 1_000, message, payload });
      const reply = failure === undefined ? stub.respond(message, payload) : undefined;
      if (delay > 0) yield* ctx.sleep(ms(delay));
      if (failure !== undefined) throw typeof failure === 'string' ? reject(failure) : failure;
      return reply;
    };
    stub.ref = this.node(id, defineActor({ role: 'server', init: () => ({}), forward }));
    return stub;
  }

  wait(time) {
    drive(this.world, this.world.now + ms(time));
  }

  until(time) {
    this.wait(time - this.now);
  }

  /** Starts a flow on a node. The result gets `at` and `value` when it ends. The value of a failure is its code. */
  spawn(id, body) {
    const result = {};
    const node = this.world.named(id);
    const flow = function* (rig) {
      try {
        result.value = yield* body(node.ctx);
      } catch (error) {
        if (typeof error?.definite !== 'boolean') throw error;
        Object.assign(result, { value: error.code, error });
      }
      result.at = rig.now;
    };
    this.wait(0);
    const fire = () => {
      this.world.spawn(node, flow(this));
      this.world.drain();
    };
    this.world.after(0, { fire });
    this.wait(0);
    return result;
  }

  /** Starts a call, and returns its result as `spawn` does. */
  start(to, message, payload = {}) {
    return this.spawn('tester', (ctx) => ctx.call(to, message, payload, { timeout: ms(LONGEST_CALL) }));
  }

  /** Lets time pass until a result has ended. */
  finish(result) {
    while (result.at === undefined) this.wait(1);
    return result;
  }

  /** Returns the response, or the code of the failure. */
  call(to, message, payload) {
    return this.finish(this.start(to, message, payload)).value;
  }

  /** Returns how long a call takes. */
  time(to, message, payload) {
    const { now } = this;
    return this.finish(this.start(to, message, payload)).at - now;
  }

  send(to, message, payload) {
    this.spawn('tester', function* (ctx) {
      yield* ctx.sleep(0);
      ctx.send(to, message, payload);
    });
  }

  /** Starts a fault now. `constructor` is a function such as `diskFull`. */
  inject(constructor, options) {
    this.wait(0);
    new Injector(this.world, [constructor({ at: this.world.now, ...options })]).arm();
    this.wait(0);
  }

  /** Stops a node. Its callers get a reset. */
  crash({ id }) {
    this.wait(0);
    crash(this.world, this.world.named(id), undefined, 'reset');
  }

  /** Crashes a node if it is up, and boots it. */
  restart(ref) {
    this.crash(ref);
    restart(this.world, this.world.named(ref.id));
    this.wait(0);
  }

  /** Makes all writes of a node durable. */
  sync({ id }) {
    this.finish(this.spawn(id, (ctx) => ctx.disk.fsync()));
  }

  /** Returns the sentences of a narrated run during `act`. */
  narrate(act) {
    this.said.length = 0;
    act();
    return [...this.said];
  }

  state({ id }) {
    return this.world.named(id).state;
  }

  phase({ id }) {
    const { actor, state } = this.world.named(id);
    return actor.spec.phase?.(state);
  }

  /** Returns the totals of some counters of a node. */
  counts({ id }, ...names) {
    return names.map((name) => this.world.metrics.total(id, name));
  }

  gauge({ id }, name) {
    return this.world.metrics.findGauge(id, name)?.value;
  }
}

/** Returns the field that a ConfigError names, or undefined if there is no error. */
export function rejectedField(create) {
  try {
    create();
    return undefined;
  } catch (error) {
    if (error.name !== 'ConfigError') throw error;
    return error.field;
  }
}

export const repeat = (count, act) => Array.from({ length: count }, (_, i) => act(i));
