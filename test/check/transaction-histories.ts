/** Generates large histories of transactions from strict serializable stores. */
import type { Operation } from '../../sim/history/operation.ts';
import { numbers } from './register-histories.ts';

/**
 * Generates list transactions of 1–4 micro-operations from `clients` busy clients. `keysAtOnce` keys are in use at a
 * time, each with at most `listLength` elements.
 */
export function largeTransactions(
  seed: number,
  count: number,
  clients: number,
  keysAtOnce = 30,
  listLength = 100,
): Operation[] {
  const below = numbers(seed);
  const state = new Map<number, number[]>();
  const active = Array.from({ length: keysAtOnce }, (_, key) => key);
  let nextKey = keysAtOnce;
  const operations: Operation[] = [];
  const busy: { id: number; f: string }[] = [];
  let event = 0;
  const run = (): { input: unknown[]; output: unknown[] } => {
    const input: unknown[] = [];
    const output: unknown[] = [];
    for (let steps = 1 + below(4); steps > 0; steps--) {
      const slot = below(keysAtOnce);
      const key = active[slot] as number;
      const list = state.get(key) ?? [];
      if (below(2) === 0) {
        input.push(['r', `${key}`, null]);
        output.push(['r', `${key}`, [...list]]);
        continue;
      }
      state.set(key, list);
      list.push(list.length + 1);
      input.push(['append', `${key}`, list.length]);
      output.push(['append', `${key}`, list.length]);
      if (list.length >= listLength) active[slot] = nextKey++;
    }
    return { input, output };
  };
  const complete = (slot: number): void => {
    const { id } = busy[slot] as { id: number };
    const { input, output } = run();
    operations[id] = {
      ...(operations[id] as Operation),
      input,
      output,
      outcome: 'ok',
      completed: event,
      completedAt: event++,
    };
  };
  for (let id = 0; id < count; id++) {
    const slot = below(clients);
    if (busy[slot] !== undefined) complete(slot);
    busy[slot] = { id, f: 'txn' };
    operations.push({
      id,
      client: `c${slot}`,
      f: 'txn',
      key: '',
      input: [],
      output: undefined,
      outcome: 'pending',
      invoked: event,
      completed: Number.MAX_SAFE_INTEGER,
      invokedAt: event++,
      completedAt: event,
    });
  }
  busy.forEach((open, slot) => {
    if (open !== undefined) complete(slot);
  });
  return operations;
}

/**
 * Generates reads and blind writes of ten registers by six clients. Each transaction takes effect when it is invoked.
 */
export function registerTransactions(seed: number, count: number): Operation[] {
  const below = numbers(seed);
  const state = new Map<string, number>();
  const busy = new Map<string, number>();
  const operations: Operation[] = [];
  let event = 0;
  const complete = (client: string): void => {
    const id = busy.get(client);
    if (id === undefined) return;
    operations[id] = { ...(operations[id] as Operation), completed: event, completedAt: event++ * 1_000 };
    busy.delete(client);
  };
  for (let id = 0; id < count; id++) {
    const client = `c${below(6)}`;
    complete(client);
    const keys = new Set(Array.from({ length: 1 + below(4) }, () => `k${below(10)}`));
    const output = [...keys].map((key, i) =>
      below(2) === 0 ? ['r', key, state.get(key) ?? null] : ['w', key, 10 * id + i],
    );
    for (const [f, key, value] of output) if (f === 'w') state.set(key as string, value as number);
    const input = output.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
    const times = { invoked: event, invokedAt: event++ * 1_000, completed: 0, completedAt: 0 };
    operations.push({ id, client, f: 'txn', key: '', input, output, outcome: 'ok', ...times });
    busy.set(client, id);
  }
  for (const client of [...busy.keys()]) complete(client);
  return operations;
}
