/** Finds the source line of each step of a custom actor, by repeating the run and watching what those handlers use. */
import { builtInTypeOf } from '../../sim/base/built-in.ts';
import { groupBy } from '../../sim/base/collections.ts';
import { isObject } from '../../sim/base/objects.ts';
import { placeOf, sourceFrames, sourceLines } from '../../sim/base/source-line.ts';
import type { RunResult, Scenario } from '../../sim/index.ts';
import type { Step } from '../../sim/run/report-step.ts';
import { EventKind } from '../../sim/world/event-kind.ts';
import type { Node } from '../../sim/world/node.ts';
import { isGetter } from '../../sim/world/user-objects.ts';
import { readerOf } from '../facts/trace-reader.ts';
import { followed } from './followed-run.ts';
import { rerun } from './rerun.ts';

/** A handler's line is that of its last use of the highest rank. One that only reads has returned at its last read. */
const RANK = { wait: -1, read: 0, send: 1, useOfChanged: 2, assignment: 3, journalWrite: 4 } as const;

type Observer = (rank: number) => void;

function stack(): string[] {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', Infinity);
  const site = new Error('a step');
  Reflect.set(Error, 'stackTraceLimit', limit);
  return sourceLines(site);
}

/** Observes a node until the returned function is called. `field` is the part of the state that its step is about. */
function watch(node: Node, field: unknown, observe: Observer): () => void {
  const { state, ctx } = node;
  const view =
    isObject(state) && builtInTypeOf(state) === 'Object'
      ? new Proxy(state, {
          get(target, key): unknown {
            observe(key === field ? RANK.useOfChanged : RANK.read);
            const value: unknown = Reflect.get(target, key);
            // A proxy has no private fields.
            return typeof value === 'function' && key !== 'constructor' ? value.bind(target) : value;
          },
          set(target, key, value) {
            observe(key === field ? RANK.assignment : RANK.read);
            return Reflect.set(target, key, value);
          },
        })
      : state;
  node.state = view;
  const methods = { send: ctx.send, call: ctx.call, operation: ctx.operation };
  for (const [name, method] of Object.entries(methods))
    Reflect.set(ctx, name, (...args: unknown[]): unknown => {
      observe(name === 'operation' ? RANK.journalWrite : RANK.send);
      return Reflect.apply(method, ctx, args);
    });
  return () => {
    if (node.state === view) node.state = state;
    Object.assign(ctx, methods);
  };
}

/** In a class, the line is that of the innermost method. The functions around it only connect it to the node. */
function lineIn(site: Error | undefined): string | undefined {
  const frames = sourceFrames(site);
  const frame = frames.find(({ callee }) => /^(?!Object\.)[\w$]+\.[\w$#]+$|^#|^new /.test(callee)) ?? frames[0];
  return frame && placeOf(frame);
}

/**
 * Like `watch`, for an async node, whose code holds its objects itself. The fields of its state become accessors, and the use of
 * its API and the place at which it has waited count too.
 */
function watchAsync(
  node: Node,
  field: unknown,
  observe: (rank: number, source: () => string | undefined) => void,
): () => void {
  const { state, world } = node;
  const { guards } = world;
  const here = (rank: number): void => {
    if (!guards.isObserving) observe(rank, () => lineIn(guards.host?.site()));
  };
  const outer = guards.asyncObserver;
  guards.asyncObserver = {
    acted: (own, ...rest) => (own === node ? here(RANK.send) : outer?.acted?.(own, ...rest)),
    shown: (own) => (own === node ? here(RANK.assignment) : outer?.shown?.(own)),
    resumed: (own, site) => (own === node ? observe(RANK.wait, () => lineIn(site)) : outer?.resumed?.(own, site)),
  };
  const fields: PropertyDescriptorMap =
    isObject(state) && builtInTypeOf(state) === 'Object' ? Object.getOwnPropertyDescriptors(state) : {};
  const plain = Object.entries(fields).filter(([, { writable, configurable }]) => writable && configurable);
  for (const [key, own] of plain) {
    const get = (): unknown => (here(key === field ? RANK.useOfChanged : RANK.read), own.value);
    const set = (value: unknown): void => {
      if (value !== own.value) here(key === field ? RANK.assignment : RANK.read);
      own.value = value;
    };
    Object.defineProperty(state, key, { get, set });
  }
  return () => {
    guards.asyncObserver = outer;
    for (const [key, own] of plain) if (isGetter(state as object, key)) Object.defineProperty(state, key, own);
  };
}

/** If several messages reach a step's node at its instant, returns the position of its own, from 1. Otherwise returns 0. */
function arrivalOf({ trace }: RunResult, { at, node, row: own }: Step): number {
  if (trace === undefined) return 0;
  const reader = readerOf(trace);
  const arrivals: number[] = [];
  for (let row = reader.firstAt(at); trace.at[row - 1] === at; row++)
    if (reader.kind(row) === 'deliver' && reader.row(row).node === node) arrivals.push(row);
  return arrivals.length > 1 ? arrivals.indexOf(own) + 1 : 0;
}

/** `fields` has, by row, the top-level field of each handler's most relevant change. Other steps have no handler. */
export function withHandlerLines(
  steps: readonly Step[],
  fields: ReadonlyMap<number, unknown>,
  result: RunResult,
  scenario: Scenario,
): readonly Step[] {
  const wanted = groupBy(
    steps.filter(({ kind, row }) => kind !== 'violation' && kind !== 'fault' && fields.has(row)),
    ({ at }) => at,
  );
  if (wanted.size === 0) return steps;
  const found = new Map<Step, { readonly rank: number; readonly source: string }>();
  const arrivals = new Map<Step, number>();
  let isHandling = false;
  const watched = followed(scenario, {
    start({ guards }) {
      // The operations of async nodes then remember their places.
      if (guards.hasAsyncNodes) guards.traces = 1;
    },
    check(_check, run) {
      const handled = run.handled?.bind(run);
      if (handled === undefined) return;
      run.handled = (...args) => {
        isHandling = false;
        return handled(...args);
      };
    },
    event(world, dispatch) {
      const due = wanted.get(world.now);
      if (due === undefined) return dispatch();
      // The code that has started the run is on the stack too.
      const callers = stack().length;
      const receiver = world.queue.kind <= EventKind.response ? world.nodes[world.queue.node]?.id : undefined;
      for (const step of due) if (step.node === receiver) arrivals.set(step, (arrivals.get(step) ?? 0) + 1);
      const current = due.filter((step) => [0, arrivals.get(step)].includes(arrivalOf(result, step)));
      const stops = current.map((step) => {
        const node = world.named(step.node as string);
        const observe = (rank: number, lineOf = (): string | undefined => stack().at(-1 - callers)): void => {
          if (!isHandling || world.now !== step.at || rank < (found.get(step)?.rank ?? RANK.wait)) return;
          const source = lineOf();
          if (source !== undefined) found.set(step, { rank, source });
        };
        return (node.eventLoop === undefined ? watch : watchAsync)(node, fields.get(step.row), observe);
      });
      isHandling = true;
      dispatch();
      isHandling = false;
      for (const stop of stops.toReversed()) stop();
    },
  });
  if (rerun(result, watched)?.digest !== result.digest) return steps;
  return steps.map((step) => {
    const source = found.get(step)?.source;
    return source === undefined ? step : { ...step, source };
  });
}
