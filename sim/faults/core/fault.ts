/**
 * Faults as plain data: one discriminated union that can be written as JSON, parsed with clear errors, printed and
 * shrunk.
 *
 * `at` is the start time and `for` the duration. Without `for`, a fault lasts until the end of the run. `restart`,
 * `destroy`, `rolling-restart`, `bit-rot`, `connection-reset` and `connection-close` are instantaneous. Durations are
 * integer microseconds, and the parser also accepts strings such as "250ms". `after` and `until` name steps of nodes, and stand for `at` and `for` until a run resolves them.
 */
import * as v from 'valibot';
import { ConfigError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import { NEVER } from '../../base/time.ts';
import type { ClockFault } from '../kinds/clock.ts';
import type { DiskFault } from '../kinds/disk.ts';
import type { LoadFault } from '../kinds/load.ts';
import type { NetworkFault } from '../kinds/network.ts';
import type { NodeFault } from '../kinds/node.ts';
import type { PlaceFault } from '../kinds/place.ts';
import type { ProcessFault } from '../kinds/process.ts';
import type { ReleaseFault } from '../kinds/release.ts';
import type { SameFields } from '../schemas/same-type.ts';
import { clockFaults } from '../schemas/clock.ts';
import { diskFaults } from '../schemas/disk.ts';
import { loadFaults } from '../schemas/load.ts';
import { networkFaults } from '../schemas/network.ts';
import { nodeFaults } from '../schemas/node.ts';
import { placeFaults } from '../schemas/place.ts';
import { processFaults } from '../schemas/process.ts';
import { releaseFaults } from '../schemas/release.ts';
import { parseStep } from './fault-step.ts';
import type { FaultPointFault } from '../kinds/point.ts';
import { pointFaults } from '../schemas/point.ts';

/**
 * A scheduled fault. Its `id` names it in results and seeds its random streams, and is '' until a schedule assigns one.
 * `for` can be read on every fault.
 */
export type Fault =
  | NodeFault
  | NetworkFault
  | ClockFault
  | DiskFault
  | PlaceFault
  | LoadFault
  | ReleaseFault
  | ProcessFault
  | FaultPointFault;
/** The kind of a fault, such as `crash`, `partition` or `clock-step`. */
export type FaultKind = Fault['kind'];
/** The type of the faults of one kind, such as `FaultOf<'crash'>`. */
export type FaultOf<K extends FaultKind> = Extract<Fault, { kind: K }>;

const schemas = [
  ...nodeFaults,
  ...networkFaults,
  ...clockFaults,
  ...diskFaults,
  ...placeFaults,
  ...loadFaults,
  ...releaseFaults,
  ...processFaults,
  ...pointFaults,
] as const;

type Schema = (typeof schemas)[number];
type Read = v.InferOutput<Schema>;
/** Adds `for` and `stays`, as always undefined, to the parsed type of an instantaneous fault. */
type WithLength<T> = 'for' extends keyof T ? T : T & { readonly for?: undefined; readonly stays?: undefined };
/** Flattens a type into one deeply read-only object, so that schema types and hand-written types can be compared. */
type Plain<T> = T extends string | number | boolean | undefined ? T : { readonly [K in keyof T]: Plain<T[K]> };
type Types = { readonly [K in FaultKind]: Plain<Omit<FaultOf<K>, 'after' | 'until'>> };
type Schemas = { readonly [K in Read['kind']]: Plain<WithLength<Extract<Read, { kind: K }>>> };

interface Form {
  readonly entries: Readonly<Record<string, v.GenericSchema>>;
}

const forms: ReadonlyMap<string, Schema> = new Map(schemas.map((schema) => [schema.entries.kind.literal, schema]));

/** All kinds of fault. */
export const FAULT_KINDS: readonly FaultKind[] = schemas.map((schema) => schema.entries.kind.literal);

const fieldText = (field: string, path: readonly v.IssuePathItem[]): string =>
  path.reduce((text, { key }) => text + (/^\d+$/.test(String(key)) ? `[${String(key)}]` : `.${String(key)}`), field);

/** Throws a ConfigError for a validation issue. */
function refuse(field: string, form: Form, issue: v.BaseIssue<unknown>): never {
  const { path = [] } = issue;
  const last = path.at(-1);
  const where = fieldText(field, path);
  if (issue.type === 'strict_object' && last !== undefined) {
    // A required field is missing, so take the description of the expected value from its own schema.
    const entry = form.entries[String(last.key)] as v.GenericSchema;
    const missing = v.safeParse(entry, undefined, { abortEarly: true });
    throw new ConfigError(where, undefined, missing.issues?.[0].message ?? 'a value');
  }
  throw new ConfigError(where, last === undefined ? issue.input : last.value, issue.message);
}

/**
 * Parses and validates one fault from untrusted data. `field` is its name in error messages.
 * @throws ConfigError if the fault is invalid.
 */
export function parseFault(value: unknown, field: string): Fault {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new ConfigError(field, value, 'a fault: an object with kind, at and the fields of that kind');
  }
  const given = (
    Object.values(value).includes(undefined)
      ? Object.fromEntries(Object.entries(value).filter(([, part]) => part !== undefined))
      : value
  ) as Readonly<Record<string, unknown>>;
  const { kind } = given;
  const form = typeof kind === 'string' ? forms.get(kind) : undefined;
  if (form === undefined) {
    throw new ConfigError(`${field}.kind`, kind, `one of ${FAULT_KINDS.join(', ')}${hint(kind, FAULT_KINDS)}`);
  }
  const steps = 'for' in form.entries ? ['after', 'until'] : ['after'];
  const unknown = Object.keys(given).find((key) => !Object.hasOwn(form.entries, key) && !steps.includes(key));
  if (unknown !== undefined) {
    const known = [...Object.keys(form.entries), ...steps];
    throw new ConfigError(
      `${field}.${unknown}`,
      given[unknown],
      `only the fields ${known.join(', ')}${hint(unknown, known)}`,
    );
  }
  if ('after' in given || 'until' in given) return withSteps(given, field);
  const result = v.safeParse(form, given, { abortEarly: true });
  if (!result.success) refuse(field, form, result.issues[0]);
  const fault: Fault = result.output satisfies SameFields<Types, Schemas>;
  if (fault.stays === true && fault.for !== undefined) {
    throw new ConfigError(`${field}.stays`, true, 'a fault without `for`, because `stays` means that it never ends');
  }
  return fault;
}

/** Parses a fault that has `after` or `until`. */
function withSteps({ after, until, ...rest }: Readonly<Record<string, unknown>>, field: string): Fault {
  if (after !== undefined && rest['at'] !== undefined && rest['at'] !== NEVER) {
    const expected = 'either `at` or `after`; to wait for a step after a time, use `after.since`';
    throw new ConfigError(`${field}.at`, rest['at'], expected);
  }
  const clash = until === undefined ? undefined : ['for', 'stays'].find((key) => key in rest);
  if (clash !== undefined) throw new ConfigError(`${field}.${clash}`, rest[clash], `either \`${clash}\` or \`until\``);
  // Some fields are valid only in a fault that ends.
  const timed = { ...rest, ...(after !== undefined && { at: NEVER }), ...(until !== undefined && { for: NEVER }) };
  const { for: length, ...fault } = parseFault(timed, field);
  return {
    ...fault,
    ...(after !== undefined && { after: parseStep(after, `${field}.after`) }),
    ...(until === undefined ? length !== undefined && { for: length } : { until: parseStep(until, `${field}.until`) }),
  } as Fault;
}
