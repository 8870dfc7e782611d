/** Tests that a run's result names the cause of a lost acknowledged write, using one server and one client. */
import { describe, expect, test } from '@jest/globals';
import {
  crash,
  defineActor,
  defineScenario,
  destroy,
  lostWrites,
  ms,
  noAcknowledgedWriteLost,
  partition,
  run,
  s,
  violates,
  type Fault,
  type LossCause,
  type NodeRef,
  type RunResult,
} from '../../sim/index.ts';

interface Held {
  role: 'primary' | 'backup';
  values: string[];
}

interface Storing {
  write(value: string): object;
}

/**
 * The server's behaviour. `sync`: it waits for the disk. `returns`: its role after a crash, where a backup discards its
 * data. `resigns`: it steps down at 3 s.
 */
interface Manner {
  readonly sync?: boolean;
  readonly returns?: Held['role'];
  readonly resigns?: boolean;
}

const server = ({ sync = true, returns = 'primary', resigns = false }: Manner) =>
  defineActor<Held, Storing>({
    role: 'server',
    init: () => ({ role: 'primary', values: [] }),
    recover: (disk) => ({ role: returns, values: returns === 'backup' ? [] : disk.log<string>('values') }),
    start: (_state, ctx) => void (resigns && ctx.setTimer('resign', s(3))),
    timers: {
      resign(state) {
        state.role = 'backup';
        state.values = [];
      },
    },
    flows: {
      *write(value, ctx) {
        ctx.disk.append('values', value);
        if (sync) yield* ctx.disk.fsync();
        return ctx.update((state) => {
          state.values.push(value);
          return {};
        });
      },
    },
    phase: ({ role }) => role,
  });

/** Writes at 1 s, and again at 2.5 s, when the server does not respond. */
const client = (to: NodeRef<Storing>) =>
  defineActor<object, object>({
    role: 'client',
    init: () => ({}),
    start(_state, ctx) {
      for (const [value, after] of [
        ['first', s(1)],
        ['second', ms(2_500)],
      ] as const) {
        ctx.spawn(
          (function* () {
            yield* ctx.sleep(after);
            const id = ctx.invoked({ f: 'write', input: value });
            try {
              yield* ctx.call(to, 'write', value, { timeout: ms(100) });
              ctx.completed(id, 'ok', undefined, to);
            } catch {
              ctx.completed(id, 'info');
            }
          })(),
        );
      }
    },
  });

function lose(manner: Manner, faults: readonly Fault[], record = false): RunResult {
  const scenario = defineScenario({
    name: 'first-write',
    question: 'Is the first write there at the end?',
    duration: s(6),
    recovery: false,
    build({ world }) {
      const store = world.node('store', { actor: server(manner), disk: { crashKeeps: 'nothing' } });
      world.node('c', { actor: client(store) });
      return { store };
    },
    faults: () => faults,
    checks: ({ store }) => [noAcknowledgedWriteLost({ survivors: (view) => view.state<Held>(store)?.values ?? [] })],
    expect: violates('no acknowledged write is lost'),
  });
  return run(scenario, { seed: 'losses', record });
}

const causeOf = (result: RunResult): LossCause | undefined => result.verdicts[0]?.witness?.lost?.by;

const CRASH = crash({ node: 'store', at: s(2), for: s(1) });

describe('the cause of a lost acknowledged write', () => {
  test('is the crash if the write was not synced', () => {
    const result = lose({ sync: false }, [CRASH]);
    expect(causeOf(result)).toEqual({ kind: 'crash', at: s(2), node: 'store', faults: ['F1'] });
    expect(result.verdicts[0]?.witness?.lost).toMatchObject({ operation: 0, count: 1, acknowledged: 1 });
  });

  test('is the disk if the write was synced but the disk lost it', () => {
    const result = lose({}, [lostWrites({ node: 'store', at: ms(500), for: s(1) }), CRASH]);
    expect(causeOf(result)).toEqual({ kind: 'disk', at: s(2), node: 'store', faults: ['F2', 'F1'] });
  });

  test('is the failover if the write survived the crash but the node restarted as a backup', () => {
    const cause = causeOf(lose({ returns: 'backup' }, [CRASH]));
    expect(cause).toMatchObject({ kind: 'failover', was: 'primary', became: 'backup', faults: ['F1'] });
    expect(cause?.at).toBeGreaterThanOrEqual(s(3));
  });

  test('is the failover of a primary that steps down, together with the active partition', () => {
    const split = partition({ groups: [['store'], ['c']], at: s(2), for: s(2) });
    const expected = { kind: 'failover', at: s(3), node: 'store', faults: ['F1'], was: 'primary', became: 'backup' };
    expect(causeOf(lose({ resigns: true }, [split]))).toEqual(expected);
  });

  test('is the loss of the node if it is destroyed', () => {
    const result = lose({}, [destroy({ node: 'store', at: s(2) })]);
    expect(causeOf(result)).toEqual({ kind: 'crash', at: s(2), node: 'store', faults: ['F1'] });
  });

  test('is the same when the run is recorded', () => {
    const [fast, recorded] = [false, true].map((record) => lose({ returns: 'backup' }, [CRASH], record));
    expect(recorded?.verdicts).toEqual(fast?.verdicts);
  });
});

test('a result names the checks that are expected to be violated', () => {
  expect(lose({ sync: false }, [CRASH]).expectation.checks).toEqual(['no acknowledged write is lost']);
});
