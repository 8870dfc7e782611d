/** Applies parameters to a design. The result is the design that the file would describe with those values written in it. */
import { typeAndScope } from '../../sim/base/check-type.ts';
import { ConfigError } from '../../sim/index.ts';
import type {
  ActionDesign,
  CallDesign,
  ComponentDesign,
  Design,
  FaultDesign,
  FieldAddress,
  Values,
} from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { isScoped } from '../../sim/slo/scoped-target.ts';
import { didYouMean } from '../core/suggestions.ts';
import { parseValue } from '../core/yaml-tree.ts';
import { CACHE_TIMEOUT } from '../framework/cache-calls.ts';
import { CALL_CACHE, CALL_TIMEOUT } from '../framework/calls.ts';
import { callKey, ENDPOINTS, numbered, type Inconsistency } from '../framework/validation.ts';
import { ambiguityAdvice, ambiguityOf } from './ambiguities.ts';
import { isCheckedBy } from './check-types.ts';
import { withType } from './component-types.ts';
import { faultTypeOf } from './fault-types.ts';
import { addressOf, fieldAt, isCallAt, isCustomOption, paramNames, pathOf } from './field-address.ts';
import { parseFieldText, VARIANT_SEPARATOR } from './field-value.ts';
import { withTargetedActions } from './targeted-actions.ts';
import { ACTIONS, DURATION } from './top-level.ts';

/** Returns the field that a parameter stands for. @throws ConfigError naming `field` and `value` if there is none. */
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
  const examples = [known[0], ...faults, 'checks.latency', 'network.latency', 'duration'];
  const sameField = known.filter((one) => one.endsWith(`.${name}`));
  const suggestion =
    sameField.length > 0 ? `; did you mean ${sameField.slice(0, 3).join(' or ')}?` : didYouMean(name, known);
  throw new ConfigError(field, value, `the name of a field of the design, such as ${examples.join(', ')}${suggestion}`);
}

/** Returns a parameter's value as a string. Through the API, values can also be numbers, booleans, lists and maps. */
export const paramText = (value: unknown): string =>
  typeof value === 'object' && value !== null ? JSON.stringify(value) : String(value ?? '').trim();

/** Parses a parameter's value. Returns `null` if it removes the field. @throws ConfigError naming `field` if the value is invalid. */
export function parseParam(design: Design, address: FieldAddress, text: string, field: string): unknown {
  if (VARIANT_SEPARATOR.test(text))
    throw new ConfigError(field, text, 'one value; use `orrery sweep --grid` for several');
  const context = {
    field: fieldAt(design, address),
    componentNames: design.components.map(({ name }) => name),
    isInScope: address.scope !== undefined,
  };
  const { value, expected = context.field.type.expected } = isCustomOption(address.field)
    ? { value: parseValue(text) }
    : parseFieldText(context, text);
  if (value === undefined) throw new ConfigError(field, text, `${expected}${ambiguityAdvice(context.field, text)}`);
  return value;
}

interface Setting {
  /** The name of the parameter, as given. */
  readonly name: string;
  readonly address: FieldAddress;
  readonly text: string;
  readonly value: unknown;
}

/** Parses the parameters that differ from the first variants. Those that replace a whole list or map are sorted first. */
function settingsOf(design: Design, params: Values): readonly Setting[] {
  const variants = new Map(design.variants.map((variant) => [variant.param, variant]));
  const settings = Object.entries(params).flatMap(([name, given]): Setting[] => {
    const text = paramText(given);
    const variant = variants.get(name);
    const nth = variant?.texts.indexOf(text) ?? -1;
    if (variant !== undefined && nth >= 0)
      return nth === 0 ? [] : [{ name, address: variant, text, value: variant.values[nth] }];
    const address = resolveParam(design, name, given, `params.${name}`);
    return [{ name, address, text, value: parseParam(design, address, text, `params.${name}`) }];
  });
  const isWhole = ({ address: { section, field, scope, within = [] } }: Setting): number =>
    Number(field === 'calls' || field === 'with' || (section === 'promises' && scope === undefined)) - within.length;
  return settings.toSorted((a, b) => isWhole(b) - isWhole(a));
}

function withValue(values: Values, name: string, value: unknown): Values {
  if (value !== null) return { ...values, [name]: value };
  return Object.fromEntries(Object.entries(values).filter(([other]) => other !== name));
}

/** Sets a field inside nested maps, and creates the maps that are missing. */
function withValueAt(values: Values, [key, ...rest]: readonly string[], name: string, value: unknown): Values {
  if (key === undefined) return withValue(values, name, value);
  if (value === null && values[key] === undefined) return values;
  return { ...values, [key]: withValueAt((values[key] ?? {}) as Values, rest, name, value) };
}

function withNested(given: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value;
  const values = (typeof given === 'object' && given !== null ? given : {}) as Values;
  const inner = withNested(Object.hasOwn(values, key) ? values[key] : undefined, rest, value);
  return Array.isArray(values) && /^\d+$/.test(key) && Number(key) < values.length
    ? values.with(Number(key), inner)
    : { ...values, [key]: inner };
}

/** `api.hot.timeout` also names the timeout of a cache that is not listed, but is the `cache` of other calls. */
function withCacheTimeout(part: ComponentDesign, { address, value }: Setting): ComponentDesign | undefined {
  const isCached = (call: CallDesign): boolean =>
    valueOf(call, CALL_CACHE) === address.to && isCallAt(call, { ...address, to: call.to });
  if (address.field !== CALL_TIMEOUT.key || !part.calls.some(isCached)) return undefined;
  const calls = part.calls.map((call) =>
    isCached(call) ? { ...call, values: withValue(call.values, CACHE_TIMEOUT.key, value) } : call,
  );
  return { ...part, calls };
}

function componentWith(part: ComponentDesign, setting: Setting): ComponentDesign {
  const { name: param, address, text, value } = setting;
  const { to, within = [], field } = address;
  if (to !== undefined) {
    if (!part.calls.some((call) => isCallAt(call, address))) {
      const cached = withCacheTimeout(part, setting);
      if (cached !== undefined) return cached;
      const callees = part.calls.map(callKey).join(', ') || 'nothing';
      const expected = `a field of a call that exists: ${part.name} calls ${callees}`;
      throw new ConfigError(`params.${param}`, text, expected);
    }
    const calls = part.calls.map((call) =>
      isCallAt(call, address) ? { ...call, values: withValueAt(call.values, within, field, value) } : call,
    );
    return { ...part, calls };
  }
  if (field === 'calls') {
    const callees = (value ?? []) as readonly string[];
    const own = part.calls.filter((call) => call.endpoint === undefined);
    const listed = numbered(callees.map((name) => ({ to: name }))).map((call) => {
      const written = own.filter((one) => one.to === call.to);
      return { ...call, values: (written[(call.nth ?? 1) - 1] ?? written[0])?.values ?? {} };
    });
    return { ...part, calls: [...listed, ...part.calls.filter((call) => !own.includes(call))] };
  }
  if (isCustomOption(field)) return { ...part, values: withNested(part.values, field.split('.'), value) as Values };
  const values = withValueAt(part.values, within, field, value);
  const endpoints = (values[ENDPOINTS.key] ?? {}) as Values;
  const calls = part.calls.filter((call) => call.endpoint === undefined || Object.hasOwn(endpoints, call.endpoint));
  return { ...part, values, calls };
}

const faultWith = (fault: FaultDesign, { within = [], field }: FieldAddress, value: unknown): FaultDesign =>
  field === faultTypeOf(fault).key
    ? { ...fault, on: value as FaultDesign['on'] }
    : { ...fault, values: withValueAt(fault.values, within, field, value) };

const actionWith = (action: ActionDesign, field: string, value: unknown): ActionDesign =>
  field === action.kind
    ? { ...action, on: value as ActionDesign['on'] }
    : { ...action, values: withValue(action.values, field, value) };

const withEachAction = (design: Design, change: (action: ActionDesign, i: number) => ActionDesign): Design =>
  design.actions === undefined ? design : { ...design, actions: design.actions.map(change) };

/** Sets the target of a check for one scope. A check without scopes keeps its target for all other components that it covers. */
function withScope({ components }: Design, name: string, check: unknown, scope: string, target: unknown): unknown {
  const covered = components.filter((part) => check !== undefined && isCheckedBy(withType(part), name));
  const before = isScoped(check) ? check.scopes : Object.fromEntries(covered.map((part) => [part.name, check]));
  const scopes = withValue(before, scope, target);
  return Object.keys(scopes).length === 0 ? null : { scopes };
}

function designWith(design: Design, setting: Setting): Design {
  const { address, value } = setting;
  const { section, field } = address;
  if (section === undefined)
    return {
      ...design,
      components: design.components.map((one) => (one.name === address.part ? componentWith(one, setting) : one)),
    };
  switch (section) {
    case 'faults':
      return {
        ...design,
        faults: design.faults.map((one, i) => (i === address.index ? faultWith(one, address, value) : one)),
      };
    case 'actions':
      return withEachAction(design, (one, i) => (i === address.index ? actionWith(one, field, value) : one));
    case 'network':
      return { ...design, network: withValue(design.network, field, value) };
    case 'limits':
      return { ...design, limits: withValue(design.limits ?? {}, field, value) };
    case 'promises': {
      const checks = Object.fromEntries(design.checks.map((one) => [one.name, one.value]));
      const { scope } = address;
      const check = scope === undefined ? value : withScope(design, field, checks[field], scope, value);
      const entries = Object.entries(withValue(checks, field, check));
      return { ...design, checks: entries.map(([name, one]) => ({ name, value: one })) };
    }
    case 'document':
      if (field === DURATION.key) return { ...design, run: valueOf({ values: { [field]: value } }, DURATION) };
      if (value === null) return design;
      if (field === ACTIONS.key) return withEachAction(design, (action) => ({ ...action, on: [] }));
      return { ...design, faults: design.faults.map((fault) => ({ ...fault, on: [] })) };
  }
}

/** Returns the design with these parameters applied and no variants. @throws ConfigError if a name is unknown or a value is invalid. */
export function withParams(design: Design, params: Values): Design {
  const settings = settingsOf(design, params);
  const changed = withTargetedActions(settings.reduce(designWith, design));
  const isOff = (check: string): boolean => {
    const name = typeAndScope({ check }).type;
    return Object.hasOwn(design.places, `promises.${name}`) && !changed.checks.some((one) => one.name === name);
  };
  return {
    ...changed,
    broken: design.broken.filter((check) => !isOff(check)),
    variants: [],
  };
}

/** Returns the paths of the entries that these parameters set. */
export const pathsOfParams = (design: Design, params: Values): readonly string[] =>
  settingsOf(design, params).map(({ address }) => pathOf(address));

/** Returns the warnings about entries and parameters that have two readings. */
export function ambiguousEntries(design: Design, params: Values): readonly Inconsistency[] {
  const given = settingsOf(design, params).map(
    ({ address, text }) => [pathOf(address), ambiguityOf(fieldAt(design, address), text)] as const,
  );
  return [...new Map([...Object.entries(design.ambiguous ?? {}), ...given])].flatMap(([path, message]) =>
    message === undefined ? [] : { path, message, isWarning: true, code: 'ambiguous-value' },
  );
}

/** Returns whether the parameters leave every field at the value that is written first in the file. */
export function isAsWritten(design: Design, params: Values): boolean {
  const text = ({ run, components, faults, actions, checks, network }: Design): string =>
    JSON.stringify([run, components, faults, actions, checks, network]);
  return text(withParams(design, params)) === text(withParams(design, {}));
}
