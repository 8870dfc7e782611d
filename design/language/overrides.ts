/** Applies parameters to a design. The result is the design that the file would describe with those values written in it. */
import { ConfigError } from '../../sim/index.ts';
import { CHECKED_TYPES, checkedTypeOf, isScoped } from '../core/scoped-target.ts';
import { DEFAULT_RUN } from './top-level.ts';
import type { Design, FaultDesign, FieldAddress, ComponentDesign, Values } from './topology.ts';
import { targetField } from './fault-target.ts';
import { addressOf, isOption, paramName, paramNames, siteAt } from './field-address.ts';
import { readFieldText, VARIANTS, type FieldSite } from './field-value.ts';
import { didYouMean } from '../core/suggestions.ts';
import type { Replicas } from '../core/value-types.ts';
import { parseValue } from '../core/yaml-tree.ts';

/** The field that a parameter stands for. Throws ConfigError naming `field` and `value` if there is none. */
export function resolveParam(design: Design, name: string, value: unknown, field: string): FieldAddress {
  const address = addressOf(design, name);
  if (address !== undefined) return address;
  const known = paramNames(design);
  const owner = name.slice(0, name.lastIndexOf('.') + 1);
  const siblings = known.filter((one) => one.startsWith(owner) && !one.includes('.', owner.length));
  const fields = siblings.map((one) => one.slice(owner.length));
  if (owner !== '' && fields.length > 0) {
    const suggestion = didYouMean(name.slice(owner.length), fields).replace('mean ', `mean ${owner}`);
    throw new ConfigError(field, value, `a field of ${owner.slice(0, -1)}: ${fields.join(', ')}${suggestion}`);
  }
  const faults = design.faults.length === 0 ? [] : ['faults.0.at'];
  const examples = [known[0], ...faults, 'promises.latency', 'network.latency', 'run'];
  const sameField = known.filter((one) => one.endsWith(`.${name}`));
  const suggestion =
    sameField.length > 0 ? `; did you mean ${sameField.slice(0, 3).join(' or ')}?` : didYouMean(name, known);
  throw new ConfigError(field, value, `the name of a field of the design, such as ${examples.join(', ')}${suggestion}`);
}

/** A parameter's value as text. The API may also give numbers, booleans, lists and maps. */
export const paramText = (value: unknown): string =>
  typeof value === 'object' && value !== null ? JSON.stringify(value) : String(value ?? '').trim();

/** The value of the field; `null` if it is absent. Throws ConfigError naming `field`. */
export function readParam(design: Design, address: FieldAddress, text: string, field: string): unknown {
  if (VARIANTS.test(text)) throw new ConfigError(field, text, 'one value; use `orrery sweep --grid` for several');
  const site = siteAt(design, address) as FieldSite;
  const { value, expected = site.field.word.says } = isOption(address.field)
    ? { value: parseValue(text) }
    : readFieldText(site, text);
  if (value === undefined) throw new ConfigError(field, text, expected);
  return value;
}

interface Setting {
  readonly address: FieldAddress;
  readonly text: string;
  readonly value: unknown;
}

/** The parameters that differ from the first variants, with those that replace a whole list or map first. */
function settingsOf(design: Design, params: Values): readonly Setting[] {
  const variants = new Map(design.variants.map((variant) => [variant.param, variant]));
  const settings = Object.entries(params).flatMap(([name, given]): Setting[] => {
    const text = paramText(given);
    const variant = variants.get(name);
    const nth = variant?.texts.indexOf(text) ?? -1;
    if (variant !== undefined && nth >= 0)
      return nth === 0 ? [] : [{ address: variant, text, value: variant.values[nth] }];
    const address = resolveParam(design, name, given, `params.${name}`);
    return [{ address, text, value: readParam(design, address, text, `params.${name}`) }];
  });
  const isWhole = ({ address: { section, field, scope } }: Setting): number =>
    Number(field === 'calls' || field === 'with' || (section === 'promises' && scope === undefined));
  return settings.toSorted((a, b) => isWhole(b) - isWhole(a));
}

function withValue(values: Values, name: string, value: unknown): Values {
  if (value !== null) return { ...values, [name]: value };
  return Object.fromEntries(Object.entries(values).filter(([other]) => other !== name));
}

function withNested(given: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const values = (typeof given === 'object' && given !== null ? given : {}) as Values;
  const inner = withNested(Object.hasOwn(values, key) ? values[key] : undefined, rest, value);
  return Array.isArray(values) && /^\d+$/.test(key) && Number(key) < values.length
    ? values.with(Number(key), inner)
    : { ...values, [key]: inner };
}

function partWith(part: ComponentDesign, { address, text, value }: Setting): ComponentDesign {
  const { to, field } = address;
  if (to !== undefined) {
    if (!part.calls.some((call) => call.to === to)) {
      const callees = part.calls.map((call) => call.to).join(', ') || 'nothing';
      const expected = `a field of a call that exists: ${part.name} calls ${callees}`;
      throw new ConfigError(`params.${paramName(address)}`, text, expected);
    }
    const calls = part.calls.map((call) =>
      call.to === to ? { to, values: withValue(call.values, field, value) } : call,
    );
    return { ...part, calls };
  }
  if (field === 'calls') {
    const callees = (value ?? []) as readonly string[];
    const callTo = (name: string) => part.calls.find((call) => call.to === name) ?? { to: name, values: {} };
    return { ...part, calls: callees.map(callTo) };
  }
  if (isOption(field)) return { ...part, values: withNested(part.values, field.split('.'), value) as Values };
  return { ...part, values: withValue(part.values, field, value) };
}

const faultWith = (fault: FaultDesign, field: string, value: unknown): FaultDesign =>
  field === targetField(fault.kind)
    ? { ...fault, on: value as FaultDesign['on'] }
    : { ...fault, values: withValue(fault.values, field, value) };

/** Sets the target of a check for one scope. A check without scopes keeps its target for all other components that it covers. */
function withScope({ parts }: Design, name: string, check: unknown, scope: string, target: unknown): unknown {
  const covered = parts.filter((part) => check !== undefined && CHECKED_TYPES[name]?.includes(checkedTypeOf(part)));
  const before = isScoped(check) ? check.scopes : Object.fromEntries(covered.map((part) => [part.name, check]));
  const scopes = withValue(before, scope, target);
  return Object.keys(scopes).length === 0 ? null : { scopes };
}

function designWith(design: Design, setting: Setting): Design {
  const { address, value } = setting;
  const { section, field } = address;
  if (section === undefined)
    return { ...design, parts: design.parts.map((one) => (one.name === address.part ? partWith(one, setting) : one)) };
  switch (section) {
    case 'faults':
      return {
        ...design,
        faults: design.faults.map((one, i) => (i === address.index ? faultWith(one, field, value) : one)),
      };
    case 'network':
      return { ...design, network: withValue(design.network, field, value) };
    case 'promises': {
      const promises = Object.fromEntries(design.promises.map((one) => [one.name, one.value]));
      const { scope } = address;
      const check = scope === undefined ? value : withScope(design, field, promises[field], scope, value);
      const entries = Object.entries(withValue(promises, field, check));
      return { ...design, promises: entries.map(([name, one]) => ({ name, value: one })) };
    }
    case 'document':
      if (field === 'run') return { ...design, run: (value as number | null) ?? DEFAULT_RUN };
      return value === null ? design : { ...design, faults: design.faults.map((fault) => ({ ...fault, on: [] })) };
  }
}

/** A `lag` in the file applies to asynchronous replicas only, so it goes when a variant or a parameter chooses others. */
function withoutUnusedLag(
  part: ComponentDesign,
  varied: readonly FieldAddress[],
  given: readonly FieldAddress[],
): ComponentDesign {
  const has = (addresses: readonly FieldAddress[], name: string): boolean =>
    addresses.some((address) => address.part === part.name && address.field === name);
  const isUnused =
    part.values['lag'] !== undefined && (part.values['replicas'] as Replicas | undefined)?.mode !== 'async';
  return isUnused && has([...varied, ...given], 'replicas') && !has(given, 'lag')
    ? { ...part, values: withValue(part.values, 'lag', null) }
    : part;
}

/** The design under these parameters, without variants. Throws ConfigError for an unknown name or an invalid value. */
export function withParams(design: Design, params: Values): Design {
  const settings = settingsOf(design, params);
  const changed = settings.reduce(designWith, design);
  const given = settings.map(({ address }) => address);
  const isOff = (check: string): boolean => {
    const name = check.replace(/ \(.*\)$/, '');
    return Object.hasOwn(design.places, `promises.${name}`) && !changed.promises.some((one) => one.name === name);
  };
  return {
    ...changed,
    parts: changed.parts.map((part) => withoutUnusedLag(part, design.variants, given)),
    broken: design.broken.filter((check) => !isOff(check)),
    variants: [],
  };
}

/** Whether the parameters leave every field at the value that is written first in the file. */
export function isAsWritten(design: Design, params: Values): boolean {
  const text = ({ run, parts, faults, promises, network }: Design): string =>
    JSON.stringify([run, parts, faults, promises, network]);
  return text(withParams(design, params)) === text(withParams(design, {}));
}
