/** The view of a design that validation rules use. It includes variants, and records which entries failed to parse. */
import type { CallDesign, ComponentDesign, Variant } from '../core/design.ts';
import type { Field } from '../core/field.ts';
import { suggestName } from '../core/suggestions.ts';
import { term, type Term } from '../core/terms.ts';
import type { Component, ComponentType } from './component-type.ts';
import { calleeOf } from './site.ts';

/** An error or a warning that involves more than the value of one field. */
export interface Inconsistency {
  /** The path of stored keys, such as `parts.api.copies`. */
  readonly path: string;
  readonly message: string;
  /** The design can run, but the entry does not do what it says, so a run is undecided. */
  readonly isWarning?: true;
  /** The run already does what the entry says, or the real product would ignore it too. Only an editor shows such a warning. */
  readonly isHarmless?: true;
  /** The code of a warning, if it is not `ineffective-setting`. */
  readonly code?: string;
}

/** The entries that failed to parse. Rules stay silent about them, so that one mistake causes one error. */
export interface Unparsed {
  /** The names of the components whose type is unknown. */
  readonly components: readonly string[];
  /** Returns whether the map at `path` may contain `key` with a misspelt name or an invalid value. The top level has the path ''. */
  has(path: string, key: string): boolean;
}

/** The key under which a component lists its calls. */
export const CALLS = term('calls');

/** The key under which a server lists its endpoints, each of which can have its own calls. */
export const ENDPOINTS = term('endpoints', { synonyms: ['routes'] });

/** Returns the name of a call in paths and parameters. If a list names `cart` twice, its calls are `cart#1` and `cart#2`. */
export const callKey = ({ to, nth }: Pick<CallDesign, 'to' | 'nth'>): string =>
  nth === undefined ? to : `${to}#${nth}`;

/** Sets `nth` in the calls of one list whose callee occurs several times. */
export function numbered<T extends { readonly to: string }>(
  calls: readonly T[],
): readonly (T & { readonly nth?: number })[] {
  const totals = new Map<string, number>();
  const counted = calls.map((call) => {
    const nth = (totals.get(call.to) ?? 0) + 1;
    totals.set(call.to, nth);
    return { ...call, nth };
  });
  return calls.map((call, i) => (totals.get(call.to) === 1 ? call : (counted[i] as T)));
}

/** Returns the path of a call. */
export function pathToCall({ name }: ComponentDesign, call: CallDesign): string {
  const endpoint = call.endpoint === undefined ? [] : [ENDPOINTS.key, call.endpoint];
  return ['parts', name, ...endpoint, CALLS.key, callKey(call)].join('.');
}

/** Returns the path of a component, or of one of its fields. */
export const pathTo = ({ name }: ComponentDesign, key?: Term): string =>
  key === undefined ? `parts.${name}` : `parts.${name}.${key.key}`;

export const problemIf = (isWrong: boolean, path: string, message: string): readonly Inconsistency[] =>
  isWrong ? [{ path, message }] : [];

/** Warns that the entry at `path` has no effect. `reason` completes "has no effect, because", and ends with a suggestion. */
export const noEffectIf = (isIgnored: boolean, path: string, reason: string): readonly Inconsistency[] =>
  isIgnored ? [{ path, message: `has no effect, because ${reason}`, isWarning: true }] : [];

export const harmless = (warnings: readonly Inconsistency[]): readonly Inconsistency[] =>
  warnings.map((one) => ({ ...one, isHarmless: true }));

export const isError = ({ isWarning }: Inconsistency): boolean => isWarning !== true;

export class Validation {
  /** The components as the file lists them, without shards and companions. */
  readonly components: ReadonlyMap<string, Component>;
  readonly variants: readonly Variant[];
  readonly unparsed: Unparsed;

  constructor(components: readonly Component[], variants: readonly Variant[], unparsed: Unparsed) {
    this.components = new Map(components.map((one) => [one.name, one]));
    this.variants = variants;
    this.unparsed = unparsed;
  }

  /** Returns the values that the file gives a field in any variant. With `call`, the field is an option of that call. */
  valuesOf<T>(component: Component, { key }: Field<T>, call?: CallDesign): readonly NonNullable<T>[] {
    const alternatives = this.variants.flatMap(({ part, to, nth, endpoint, within, field, values }) =>
      part === component.name &&
      to === call?.to &&
      nth === call?.nth &&
      endpoint === call?.endpoint &&
      within === undefined &&
      field === key
        ? values
        : [],
    );
    const all = new Set([(call ?? component).values[key], ...alternatives]);
    return [...all].filter((value) => value !== undefined) as NonNullable<T>[];
  }

  /** Whether the field has an error of its own. A rule then says nothing about it, instead of reporting it as missing. */
  isUnparsed(component: Component, { key }: Term): boolean {
    return this.unparsed.has(pathTo(component), key);
  }

  /** Returns whether all calls of a component were parsed and name known components. */
  knowsCalleesOf(component: Component): boolean {
    return !this.isUnparsed(component, CALLS) && component.calls.every(({ to }) => this.components.has(to));
  }

  /** Reports `name` as unknown, unless it is the name of a component that failed to parse. */
  unknownComponent(path: string, name: string): readonly Inconsistency[] {
    const names = [...this.components.keys(), ...this.unparsed.components];
    return names.includes(name) ? [] : [{ path, message: `unknown component "${name}"${suggestName(name, names)}` }];
  }

  /** Checks that `name` is a component whose type `fits`. `expected` names such a type in the message. */
  referenceProblems(
    path: string,
    name: string,
    expected: string,
    fits: (type: ComponentType) => boolean,
  ): readonly Inconsistency[] {
    const type = this.components.get(name)?.type;
    if (type === undefined) return this.unknownComponent(path, name);
    return problemIf(
      !fits(type),
      path,
      `expected a component of type ${expected}, but "${name}" has type ${type.name}${type.consumers === undefined ? '' : `; ${type.consumers}`}`,
    );
  }

  /** Checks that a component calls one of the given type. `purpose` completes the message, and `cause` is the field that needs the call. */
  missingCallee(component: Component, type: string, purpose: string, cause?: Field): readonly Inconsistency[] {
    const isMissing = this.knowsCalleesOf(component) && calleeOf(this, component, type) === undefined;
    return problemIf(
      isMissing,
      pathTo(component, cause),
      `missing call; add a component of type ${type} to \`calls\`, ${purpose}`,
    );
  }
}
