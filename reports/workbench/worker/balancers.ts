/**
 * Tracks when load balancers ejected each backend. Only their state has this information, and recording the state of
 * all nodes would take longer than the run. A check that always holds therefore observes only the load balancers.
 */
import type { Check, Micros } from '../../../sim/index.ts';

export type Stretch = readonly [from: Micros, until: Micros];

interface Backend {
  readonly id: string;
  readonly ejectedUntil: Micros;
  readonly up: boolean;
}

const NAME = 'load balancer ejections';

export class Ejections {
  readonly #found = new Map<string, [Micros, Micros][]>();
  readonly #balancers: readonly string[];

  /** `balancers` are the names of the load balancer nodes. */
  constructor(balancers: readonly string[]) {
    this.#balancers = balancers;
  }

  /** The check to add to a run. It does not change the digest. */
  get check(): Check {
    return {
      name: NAME,
      kind: 'always',
      promise: 'nothing',
      watches: () => this.#balancers,
      begin: (view) => ({
        handled: ({ state }) => this.#look(state as { readonly backends?: readonly Backend[] } | undefined, view),
        finish: () => ({ check: NAME, kind: 'always', status: 'held', message: '' }),
      }),
    };
  }

  static isOwn = ({ check }: { readonly check: string }): boolean => check === NAME;

  of(node: string): readonly Stretch[] | undefined {
    return this.#found.get(node);
  }

  #look(
    state: { readonly backends?: readonly Backend[] } | undefined,
    { now, end }: { readonly now: Micros; readonly end: Micros },
  ): void {
    for (const { id, ejectedUntil, up } of state?.backends ?? []) {
      const stretches = this.#found.get(id) ?? [];
      const last = stretches.at(-1);
      const isOut = last !== undefined && last[1] > now;
      const until = up ? ejectedUntil : end;
      if (isOut) last[1] = Math.max(now, until);
      else if (until > now) this.#found.set(id, [...stretches, [now, until]]);
    }
  }
}
