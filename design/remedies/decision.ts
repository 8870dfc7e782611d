/** Describes a field that a designer is free to change. Every other field is a fact about the world, or an objective. */
import type { Design, Values } from '../core/design.ts';
import type { Component } from '../framework/component-type.ts';
import { typedComponents } from '../language/topology.ts';

/** The component or call that has a field. */
export interface FieldOwnerView {
  readonly design: Design;
  /** Returns the value of another of its fields, or undefined if that has none. */
  valueOf(name: string): unknown;
  readonly isClient: boolean;
  /** For a call, the values of its callee. */
  readonly callee?: { readonly values: Values; readonly storesValues: boolean; readonly instances: number };
}

/** A `retry storm` is an overload anywhere behind a call. The others are at the callee, the backends or the component itself. */
export type Symptom = 'failure' | 'slowness' | 'overload' | 'retry storm';

export interface Decision {
  /** The violations with which it usually helps: those of SLOs, those of checks on data, or both. */
  readonly topic: 'load' | 'data' | 'both';
  /** The symptoms that a general mechanism is meant for. A field without them concerns one specific hazard. */
  readonly answers?: readonly Symptom[];
  /** Fields of one component or callee that have the same idea are shown once. The default is the field's name. */
  readonly idea?: string;
  /** The values to try, each with a sentence on what it gives up. */
  readonly values?: Readonly<Record<string, string>>;
  /** Returns more such values, which depend on the design. */
  readonly choices?: (owner: FieldOwnerView) => Readonly<Record<string, string>>;
  /** What a larger number gives up. Without it, none is tried. */
  readonly more?: string;
  /** Set if a larger number adds requests. It is then not tried under overload, where it starts a retry storm. */
  readonly addsLoad?: true;
  /** Set if a larger number makes a caller wait longer. It is then not tried while a dependency has no timeout. */
  readonly waits?: true;
  /** Set for the timeout of a call. If the call has none, or only the default, one is tried first. */
  readonly isTimeout?: true;
  /** What a smaller number, or a limit where there was none, gives up. */
  readonly less?: string;
  /** The smallest number that is worth trying. */
  readonly least?: number;
  /** The first number for a field without one: the requests in progress or the latency of a healthy run, or a value. */
  readonly start?: 'in progress' | 'latency' | number;
  /** `capacity` buys machines, and `contract` changes the response that users get. */
  readonly effect?: 'capacity' | 'contract';
  /** Returns false if the field has no effect here, or is an objective. */
  readonly applies?: (owner: FieldOwnerView) => boolean;
}

/** The decisions of a component type, of calls, or of a field that holds a map, by the name of each field. */
export type Decisions = Readonly<Record<string, Decision>>;

/** Returns a condition that holds if another field of the same owner is switched on. */
export const having =
  (name: string) =>
  (owner: FieldOwnerView): boolean =>
    Boolean(owner.valueOf(name));

export const capacity = (more: string): Decision => ({ topic: 'load', effect: 'capacity', more });

export const INSTANCES = capacity('More machines cost more.');
export const CORES = capacity('Larger machines cost more.');

export const TIMEOUT: Decision = {
  topic: 'load',
  answers: ['failure', 'slowness'],
  waits: true,
  isTimeout: true,
  more: 'Callers wait longer for a dependency that hangs, and hold their resources meanwhile.',
  less: 'Slow requests that would have succeeded fail.',
};

/** Offers each component for which `fits` holds as the value of a field that has none. */
export const connecting =
  (
    field: string,
    fits: (one: Component, all: readonly Component[]) => boolean,
    givesUp: string,
  ): NonNullable<Decision['choices']> =>
  (owner) => {
    const all = owner.valueOf(field) === undefined ? typedComponents(owner.design) : [];
    return Object.fromEntries(all.filter((one) => fits(one, all)).map(({ name }) => [name, givesUp]));
  };

export const DEDUPLICATION: Decision = {
  topic: 'data',
  values: { yes: 'The real component must store an idempotency key for each request.' },
};

export const READ_FROM: Decision = {
  topic: 'both',
  values: { primary: 'The primary serves every read.', replicas: 'Reads can be stale.', any: 'Reads can be stale.' },
};

export const CLOCK: Decision = {
  topic: 'data',
  values: { monotonic: 'Deadlines cannot be compared between machines, or kept across a restart.' },
};
