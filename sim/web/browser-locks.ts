/** The Web Locks API, `navigator.locks`, for one tab. A crash releases all locks. */
import { Delay, type NodeLoop } from '../async/node-loop.ts';

interface Lock {
  readonly name: string;
  readonly mode: 'exclusive' | 'shared';
}

interface Options extends Partial<Pick<Lock, 'mode'>> {
  readonly ifAvailable?: boolean;
  readonly steal?: boolean;
  readonly signal?: AbortSignal;
}

type Work = (lock: Lock | null) => unknown;

/** A request takes some time, in µs, so that a loop of attempts lets the clock advance. */
const ROUND_TRIP = 100;

export function createLocks(loop: NodeLoop): object {
  /** The held and the waiting locks in the order of their requests, each with the function that grants it. */
  const queue = new Map<Lock, () => void>();
  const isHeld = (lock: Lock): boolean => {
    const rivals = [...queue.keys()].filter(({ name }) => name === lock.name);
    return rivals.slice(0, rivals.indexOf(lock)).every(({ mode }) => mode === 'shared' && lock.mode === 'shared');
  };
  const grant = (): void => queue.forEach((granted, lock) => isHeld(lock) && granted());

  async function request(name: unknown, ...rest: [Work] | [Options | undefined, Work]): Promise<unknown> {
    const [options, work] = rest.length === 1 ? [undefined, ...rest] : rest;
    const { mode = 'exclusive', ifAvailable, steal, signal }: Options = options ?? {};
    if (steal) loop.refuse('the option steal of navigator.locks cannot be simulated: wait for the lock instead');
    if (mode !== 'exclusive' && mode !== 'shared') throw new TypeError(`'${mode}' is not a valid mode of a lock`);
    signal?.throwIfAborted();
    const lock = { name: String(name), mode };
    const settled = new Promise<void>((resolve) => {
      queue.set(lock, resolve);
      signal?.addEventListener('abort', () => resolve());
    });
    try {
      if (ifAvailable && !isHeld(lock)) queue.delete(lock);
      grant();
      if (queue.has(lock)) await settled;
      await loop.wait(new Delay(ROUND_TRIP));
      signal?.throwIfAborted();
      return await work(queue.has(lock) ? lock : null);
    } finally {
      queue.delete(lock);
      grant();
    }
  }

  async function query(): Promise<object> {
    await loop.wait(new Delay(ROUND_TRIP));
    const list = (held: boolean): object[] =>
      [...queue.keys()].filter((lock) => isHeld(lock) === held).map((lock) => ({ ...lock, clientId: loop.node.id }));
    return { held: list(true), pending: list(false) };
  }

  return { request, query };
}
