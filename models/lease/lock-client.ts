/** A client of the replicated lock service. It acquires and releases a lock through any of the servers. */
import {
  CallError,
  ConfigError,
  checkOptions,
  ms,
  parseDuration,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type Op,
  type OptionFields,
} from '../../sim/internal.ts';
import { attempt } from '../base/attempt.ts';
import type { LeaseGrant } from './lease-service.ts';
import type { LockProtocol } from './lock-server.ts';

export interface LockUse {
  /** The servers of the lock service. */
  readonly service: readonly NodeRef<LockProtocol>[];
  /** The name of the resource to lock. */
  readonly resource: string;
  /**
   * The timeout of each request to the service.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
}

const LOCK_USE: OptionFields<LockUse> = {
  service: 'a list of nodes',
  resource: 'a name',
  timeout: true,
};

/** The maximum fraction of its lease that a holder uses. */
const USED = 0.5;

export interface LockUser {
  /** The index of the lock server to try first, if not 0. */
  lockServer?: number;
}

export interface HeldLock {
  readonly token: number;
  /** The time at which to release the lock, on the holder's own clock. It is well before the lease expires. */
  readonly giveBackAt: Micros;
}

/** Acquires and releases one lock. It holds only configuration and no mutable state. */
export class LockClient {
  readonly resource: string;
  private readonly service: readonly NodeRef<LockProtocol>[];
  private readonly deadline: Micros;

  /** @throws ConfigError if an option is invalid. The error names `where` and the field. */
  constructor(given: LockUse, where: string) {
    const use = checkOptions(given, LOCK_USE, where);
    if (use.service.length === 0) throw new ConfigError(`${where}.service`, use.service, 'at least one node');
    this.resource = use.resource;
    this.service = use.service;
    this.deadline = parseDuration(use.timeout ?? ms(200), `${where}.timeout`);
  }

  /** Acquires the lock. Fails with `held` while another client holds it. */
  *take<S extends LockUser>(ctx: Context<S>): Flow<HeldLock> {
    const asked = ctx.clock.monotonic;
    const request = { resource: this.resource, holder: ctx.self.id };
    const grant: LeaseGrant = yield* this.ask(ctx, (node) =>
      ctx.call(node, 'lock', request, { timeout: this.deadline }),
    );
    return { token: grant.token, giveBackAt: asked + Math.floor(grant.term * USED) };
  }

  *giveBack<S extends LockUser>({ token }: HeldLock, ctx: Context<S>): Flow {
    const request = { resource: this.resource, holder: ctx.self.id, token };
    // If the release fails, the lease simply expires.
    yield* attempt(this.ask(ctx, (node) => ctx.call(node, 'unlock', request, { timeout: this.deadline })));
  }

  /** Tries the servers in turn until one responds, or rejects for a reason other than `not-leader`. After a timeout, later requests start at the next one. */
  private *ask<S extends LockUser, T>(ctx: Context<S>, call: (node: NodeRef<LockProtocol>) => Op<T>): Flow<T> {
    const { length } = this.service;
    const first = ctx.state.lockServer ?? 0;
    for (let i = 0; ; i++) {
      try {
        return yield* call(this.service[(first + i) % length] as NodeRef<LockProtocol>);
      } catch (error) {
        const isElsewhere = error instanceof CallError && (!error.definite || error.code === 'not-leader');
        if (isElsewhere && error.kind === 'timeout')
          ctx.update((state) => (state.lockServer = (first + i + 1) % length));
        if (!isElsewhere || i + 1 >= length) throw error;
      }
    }
  }
}
