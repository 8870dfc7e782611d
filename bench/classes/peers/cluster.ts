/** The least that a hand-made harness needs: a network with timeouts, disks, crashes and partitions, on the global timers. */
import type { Store } from '../refill.ts';

type Handlers = Readonly<Record<string, (body: never) => unknown>>;

export interface ClusterNode {
  readonly id: string;
  readonly peers: readonly string[];
  readonly storage: Store;
  readonly call: (to: string, method: string, body: unknown, timeoutMs?: number) => Promise<unknown>;
  readonly listen: (handlers: Handlers) => void;
}

export type Mains = Readonly<Record<string, (node: ClusterNode) => unknown>>;

interface Incarnation {
  handlers?: Handlers;
}

export const below = (n: number): number => Math.floor(Math.random() * n);

export class Cluster {
  readonly #mains: Mains;
  readonly #incarnations = new Map<string, Incarnation>();
  readonly #disks = new Map<string, Map<string, unknown>>();
  readonly #isolated = new Set<string>();

  constructor(mains: Mains) {
    this.#mains = mains;
    for (const id of Object.keys(mains)) this.#boot(id);
  }

  crash(id: string, lengthMs: number): void {
    if (this.#incarnations.delete(id)) setTimeout(() => this.#boot(id), lengthMs);
  }

  isolate(id: string, lengthMs: number): void {
    if (this.#isolated.has(id)) return;
    this.#isolated.add(id);
    setTimeout(() => this.#isolated.delete(id), lengthMs);
  }

  #send(from: string, to: string, deliver: () => void): void {
    if (!this.#isolated.has(from) && !this.#isolated.has(to)) setTimeout(deliver, 1 + below(5));
  }

  #boot(id: string): void {
    const own: Incarnation = {};
    const disk = this.#disks.get(id) ?? new Map<string, unknown>();
    const isAlive = (): boolean => this.#incarnations.get(id) === own;
    const onDisk = <T>(work: () => T): Promise<T> =>
      new Promise((resolve) => setTimeout(() => isAlive() && resolve(work()), 1));
    const call: ClusterNode['call'] = (to, method, body, timeoutMs = 500) =>
      new Promise((resolve, reject) => {
        if (!isAlive()) return;
        const timer = setTimeout(() => isAlive() && reject(new Error('timeout')), timeoutMs);
        const respond = (settle: (value: unknown) => void) => (value: unknown) =>
          this.#send(to, id, () => {
            clearTimeout(timer);
            if (isAlive()) settle(value);
          });
        this.#send(id, to, () => {
          const handler = this.#incarnations.get(to)?.handlers?.[method];
          if (handler !== undefined) Promise.resolve(handler(body as never)).then(respond(resolve), respond(reject));
        });
      });
    this.#incarnations.set(id, own);
    this.#disks.set(id, disk);
    this.#mains[id]?.({
      id,
      peers: Object.keys(this.#mains).filter((other) => other !== id),
      storage: {
        get: (key) => onDisk(() => disk.get(key)),
        put: (key, value) => onDisk(() => void disk.set(key, value)),
      },
      call,
      listen: (handlers) => void (own.handlers = handlers),
    });
  }
}
