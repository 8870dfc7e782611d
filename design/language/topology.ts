/** A document that has been read: plain data, which a page or a search carries instead of the text. */
import { withParams } from './overrides.ts';

export interface Design {
  /** Short, kebab-case: after the file. */
  readonly name: string;
  readonly question: string;
  /** µs. */
  readonly run: number;
  readonly seed?: string;
  readonly parts: readonly ComponentDesign[];
  readonly faults: readonly FaultDesign[];
  readonly promises: readonly CheckDesign[];
  /** Names of the promises that are expected to break. */
  readonly broken: readonly string[];
  readonly network: Values;
  /** Fields for which the document names several values. */
  readonly variants: readonly Variant[];
  /** Modules of the user's own parts, by the word that stands after `is`. */
  readonly uses: Readonly<Record<string, string>>;
  /** Where things stand in the text, by path. */
  readonly places: Readonly<Record<string, Place>>;
}

/** By name of the field. */
export type Values = Readonly<Record<string, unknown>>;

export interface ComponentDesign {
  readonly name: string;
  readonly is: string;
  readonly values: Values;
  readonly calls: readonly CallDesign[];
  /** Of a shard: the part that it is one of. */
  readonly of?: string;
}

export interface CallDesign {
  readonly to: string;
  readonly values: Values;
}

export interface FaultDesign {
  /** As in a fault, with dashes. */
  readonly kind: string;
  /** Parts, copies, zones or regions: lists for sides and pairs. Empty for `none`. */
  readonly on: readonly (string | readonly string[])[];
  readonly values: Values;
}

export interface CheckDesign {
  readonly name: string;
  readonly value: unknown;
}

/** Where a field is in a design. */
export interface FieldAddress {
  /** Absent for a field of a component or a call; `document` for a top-level field. */
  readonly section?: 'faults' | 'promises' | 'network' | 'document';
  /** The component; empty in other sections. */
  readonly part: string;
  /** Present for a field of a call. */
  readonly to?: string;
  /** Present for one entry of a check that is a map: the client group or component that it names. */
  readonly scope?: string;
  /** Present for a field of a fault: its position in the list, from 0. */
  readonly index?: number;
  readonly field: string;
}

export interface Variant extends FieldAddress {
  /** The scenario's parameter: `api.copies`, `app.checkout.retries`, `faults.0.by`. */
  readonly param: string;
  /** As written; the first is the default. */
  readonly texts: readonly string[];
  /** `null` where the text means that the field is absent, as `none` often does. */
  readonly values: readonly unknown[];
}

/** Lines and columns begin with 1. */
export interface Place {
  readonly line: number;
  readonly column: number;
  readonly length: number;
  /** Last line of what it holds. */
  readonly until: number;
}

export interface Problem extends Place {
  /** `parts.api.copies`; '' for the document as a whole. */
  readonly path: string;
  readonly message: string;
}

/** Names of a part's nodes: its own, or with numbers when there are several. */
export function nodesOf(part: ComponentDesign): readonly string[] {
  const { name, is, values } = part;
  const shards = shardsOf(part);
  if (shards.length > 1) return shards.flatMap(nodesOf);
  const { copies = is === 'lock service' ? 3 : 1, replicas } = values as {
    copies?: number;
    replicas?: { count: number };
  };
  const count = replicas === undefined ? copies : replicas.count + 1;
  return count === 1 ? [name] : Array.from({ length: count }, (_, i) => `${name}.${i + 1}`);
}

/** A store with shards is as many stores, each for keys of its own. */
function shardsOf(part: ComponentDesign): readonly ComponentDesign[] {
  const { shards = 1, ...values } = part.values as { readonly shards?: number };
  if (shards === 1) return [part];
  return Array.from({ length: shards }, (_, i) => ({ ...part, name: `${part.name}-${i + 1}`, values, of: part.name }));
}

/** Machines that come with a kind of part, and how many of each. */
const BESIDE: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  stream: { checkpoints: 1 },
  windows: { results: 1 },
  log: { brokers: 3, controller: 1, groups: 1, transactions: 1 },
};

/** A part and those that come with it, which lie where it does: the log `orders` has `orders.brokers`. */
export function withImplied(part: ComponentDesign, { uses }: Pick<Design, 'uses'>): readonly ComponentDesign[] {
  const { name, is, values } = part;
  const { zones, region, fails, repaired, costs } = values;
  const implied = Object.entries(Object.hasOwn(uses, is) ? {} : (BESIDE[is] ?? {})).map(([word, copies]) => ({
    name: `${name}.${word}`,
    is: `${is}.${word}`,
    values: { owner: name, copies, zones, region, fails, repaired, costs },
    calls: [],
  }));
  return [part, ...implied];
}

/** Whoever calls a store with shards calls each of them, for its keys. */
function divided(parts: readonly ComponentDesign[]): readonly ComponentDesign[] {
  const shards = new Map(parts.map((part) => [part.name, shardsOf(part)]));
  const callsTo = (call: CallDesign): readonly CallDesign[] => {
    const among = shards.get(call.to) ?? [];
    if (among.length < 2) return [call];
    return among.map(({ name }, nth) => ({ to: name, values: { ...call.values, shard: { nth, of: among.length } } }));
  };
  return parts.flatMap(shardsOf).map((part) => ({ ...part, calls: part.calls.flatMap(callsTo) }));
}

/** The parts as the parameters have them. */
export const chosen = (design: Design, params: Values): readonly ComponentDesign[] =>
  divided(withParams(design, params).parts).flatMap((part) => withImplied(part, design));

/** The nodes of a part, or one of its copies. Where a variant has a single one it is the first; a copy that it does not have is not struck. */
export const nodesAt = (target: string, parts: readonly ComponentDesign[]): readonly string[] =>
  target === '*'
    ? ['*']
    : parts.flatMap((part) => {
        const nodes = nodesOf(part);
        const isAll = part.name === target || part.of === target;
        return isAll || (nodes.length === 1 && `${part.name}.1` === target)
          ? nodes
          : nodes.filter((id) => id === target);
      });
