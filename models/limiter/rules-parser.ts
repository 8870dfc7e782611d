/** Parses rate limit rules from YAML. An error gives the path, the value and what was expected. */
import * as v from 'valibot';
import { ConfigError } from '../../sim/index.ts';
import { dataOfYaml } from '../base/yaml-data.ts';

const UNITS = ['second', 'minute', 'hour', 'day'] as const;
export type RuleUnit = (typeof UNITS)[number];

/** A descriptor's limit as it appears in YAML. */
export interface RateLimitText {
  readonly unit?: RuleUnit | undefined;
  readonly requests_per_unit?: number | undefined;
  readonly unlimited?: boolean | undefined;
}

/** A descriptor as it appears in YAML. */
export interface DescriptorText {
  readonly key: string;
  readonly value?: string | undefined;
  readonly rate_limit?: RateLimitText | undefined;
  readonly shadow_mode?: boolean | undefined;
  readonly descriptors?: readonly DescriptorText[] | undefined;
}

/** A rules file as it appears in YAML. */
export interface RulesText {
  readonly domain: string;
  readonly descriptors: readonly DescriptorText[];
}

/** A schema for each field of `T`, so that a mismatch between the type and the schema does not compile. */
type FieldsOf<T> = { readonly [K in keyof Required<T>]: v.GenericSchema<unknown, T[K]> };

const name = v.pipe(v.string(), v.minLength(1));
const rateLimit = v.strictObject({
  unit: v.optional(v.pipe(v.string(), v.toLowerCase(), v.picklist(UNITS))),
  requests_per_unit: v.optional(v.pipe(v.number(), v.safeInteger(), v.minValue(0))),
  unlimited: v.optional(v.boolean()),
} satisfies FieldsOf<RateLimitText>);

const DESCRIPTOR_FIELDS = ['key', 'value', 'rate_limit', 'shadow_mode', 'descriptors'] as const;

const descriptor: v.GenericSchema<unknown, DescriptorText> = v.strictObject({
  key: name,
  value: v.optional(name),
  rate_limit: v.optional(rateLimit),
  shadow_mode: v.optional(v.boolean()),
  descriptors: v.optional(v.lazy(() => descriptors)),
} satisfies FieldsOf<DescriptorText>);
const descriptors = v.pipe(v.array(descriptor), v.minLength(1));
const document = v.strictObject({ domain: name, descriptors } satisfies FieldsOf<RulesText>);

const EXPECTED: Readonly<Record<string, string>> = {
  domain: 'the name of the domain',
  descriptors: 'a list of at least one descriptor: key, then value, rate_limit, shadow_mode, descriptors as needed',
  key: 'the name of the attribute that the rule matches, such as user or path',
  value: 'a string to match, in which "*" matches any text (quote numbers); omit it to match any value',
  rate_limit: 'unit and requests_per_unit, or unlimited: true',
  unit: `one of ${UNITS.join(', ')}`,
  requests_per_unit: 'an integer of at least 0',
  unlimited: 'true or false',
  shadow_mode: 'true or false',
};

type Path = readonly (string | number)[];
const pathText = (where: string, path: Path): string =>
  path.reduce<string>((text, key) => text + (typeof key === 'number' ? `[${key}]` : `.${key}`), where);

function refuse(where: string, issues: readonly v.BaseIssue<unknown>[]): never {
  // Report an unknown field first, because a misspelling explains why another field is missing.
  const unknown = issues.find(({ type, expected }) => type === 'strict_object' && expected === 'never');
  const { path: items = [], input } = (unknown ?? issues[0]) as v.BaseIssue<unknown>;
  const last = items.at(-1);
  // An object schema treats a list as an object with missing fields.
  const wrong = last !== undefined && typeof last.key === 'string' && Array.isArray(last.input);
  const path = (wrong ? items.slice(0, -1) : items).map(({ key }) => key as string | number);
  const value = wrong ? last.input : last === undefined ? input : last.value;
  const field = path.at(-1);
  let expected = 'an object with domain and descriptors';
  if (typeof field === 'number') expected = 'a descriptor: an object with key';
  else if (unknown !== undefined && !wrong) expected = `only the fields ${fieldsAt(path).join(', ')}`;
  else if (field !== undefined) expected = EXPECTED[field] ?? '';
  throw new ConfigError(pathText(where, path), value, expected);
}

const fieldsAt = (path: Path): readonly string[] => {
  if (path.length === 1) return Object.keys(document.entries);
  return path.at(-2) === 'rate_limit' ? Object.keys(rateLimit.entries) : DESCRIPTOR_FIELDS;
};

/** Validates the constraints that involve several fields or descriptors. */
function checkList(list: readonly DescriptorText[], where: string): void {
  const seen = new Map<string, number>();
  for (const [i, { key, value, rate_limit: limit, shadow_mode: shadow, descriptors: below }] of list.entries()) {
    const at = `${where}[${i}]`;
    const same = seen.get(JSON.stringify([key, value]));
    if (same !== undefined) {
      throw new ConfigError(
        at,
        value === undefined ? { key } : { key, value },
        `a key and value that differ from ${where}[${same}]`,
      );
    }
    seen.set(JSON.stringify([key, value]), i);
    if (limit !== undefined) {
      const complete = limit.unit !== undefined && limit.requests_per_unit !== undefined;
      const none = limit.unit === undefined && limit.requests_per_unit === undefined;
      if (limit.unlimited === true ? !none : !complete)
        throw new ConfigError(`${at}.rate_limit`, limit, EXPECTED['rate_limit'] as string);
    }
    if (shadow === true && limit?.requests_per_unit === undefined)
      throw new ConfigError(
        `${at}.shadow_mode`,
        shadow,
        'a rate_limit with unit and requests_per_unit, which shadow mode needs',
      );
    if (below !== undefined) checkList(below, `${at}.descriptors`);
  }
}

/**
 * Parses and validates a rules file. `where` names the source in errors.
 * @throws ConfigError if it is invalid.
 */
export function readRulesText(text: string, where: string): RulesText {
  if (typeof text !== 'string') throw new ConfigError(where, text, 'rules as YAML text');
  const result = v.safeParse(document, dataOfYaml(text, where));
  if (!result.success) refuse(where, result.issues);
  checkList(result.output.descriptors, `${where}.descriptors`);
  return result.output;
}
