/** Keeps the stores of an `AsyncLocalStorage` from passing between the requests, the nodes and the boots of a run, or to its caller. */
import type { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import type { Owner, Replacement } from '../world/host/functions.ts';
import { currentLoop } from './current-loop.ts';
import { builtIn, removeStores } from './host-process.ts';

export type InContext = <T>(callback: () => T) => T;

/** It needs no scope, because a turn has no stores. */
export const withoutStores: InContext = (callback) => callback();

/** The contexts of one run. */
export class AsyncContexts {
  private root: AsyncResource | undefined = undefined;
  /** The instances that the nodes have used, and whether each was enabled before. */
  private readonly used = new Map<AsyncLocalStorage<unknown>, boolean>();

  /** Runs a turn, which starts without any store. */
  run<T>(turn: (this: T, callback: () => void) => void, self: T, callback: () => void): void {
    this.root ??= removeStores(new (builtIn('node:async_hooks').AsyncResource)('orrery'));
    this.root.runInAsyncScope(turn, self, callback);
  }

  /** Called before a node sets a store. With `--no-async-context-frame`, `enterWith` changes the resource that is running. */
  uses(storage: AsyncLocalStorage<unknown>): void {
    this.root = undefined;
    if (!this.used.has(storage)) this.used.set(storage, Reflect.get(storage, 'enabled') !== false);
  }

  /** Returns a function whose callbacks each start with the present stores, as the requests of a server do. */
  capture(): InContext {
    if (this.used.size === 0) return withoutStores;
    const { AsyncResource } = builtIn('node:async_hooks');
    const parent = new AsyncResource('orrery');
    return (callback) => parent.runInAsyncScope(() => new AsyncResource('orrery').runInAsyncScope(callback));
  }

  /** With `--no-async-context-frame`, every new promise visits each enabled instance, so a search would become quadratic. */
  end(): void {
    for (const [storage, wasEnabled] of this.used) if (!wasEnabled) storage.disable();
  }
}

const setting: Replacement = {
  call(_host, args, original, self) {
    currentLoop()?.turns.contexts.uses(self as AsyncLocalStorage<unknown>);
    return Reflect.apply(original, self, args);
  },
};

export const ASYNC_STORAGE: Owner = {
  path: ['node:async_hooks', 'AsyncLocalStorage', 'prototype'],
  replacements: { run: setting, enterWith: setting },
};
