/** The checks that a YAML design can list. Their names are also the titles of verdicts, which repros store. */
import { goodputRecovers, latencySlo, RECOVERY_SHARE, type Check } from '../../sim/index.ts';
import type { CheckDesign, ComponentDesign, Design } from '../core/design.ts';
import { field, isSet, type Field } from '../core/field.ts';
import { isScoped, scoped } from '../core/scoped-target.ts';
import { ABSENT, none, unlimited } from '../core/special-values.ts';
import { plainName, term } from '../core/terms.ts';
import { latencyTarget, oneOf, within, type LatencyTarget, type ValueType } from '../core/value-types.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import type { UseModels } from '../framework/site.ts';
import { COMPONENT_TYPES, withType } from './component-types.ts';

export interface CheckType extends Field {
  /** The value type of the target, without a scope. */
  readonly target: ValueType;
  /** Present if the check looks only at the requests of a client group. The other checks are implemented by component types. */
  readonly buildForClients?: (name: string, target: unknown, use: UseModels) => Check;
  /** The check has one verdict for all components, instead of one for each. */
  readonly hasOneVerdict?: true;
}

type Traits = Pick<CheckType, 'buildForClients' | 'hasOneVerdict'>;

const guarantee = (name: string, target: ValueType, description: string, traits: Traits = {}): CheckType => ({
  ...field(name, scoped(target), description, { absent: 'none', keywords: none(ABSENT) }),
  ...traits,
  target,
});

const objective = (name: string, target: ValueType, description: string, traits: Traits = {}): CheckType => ({
  ...guarantee(name, target, description, traits),
  keywords: { ...none(ABSENT), ...unlimited(ABSENT) },
});

export const CHECK_TYPES: readonly CheckType[] = [
  objective(
    'latency',
    latencyTarget,
    'This percentage of user requests succeeds in time, counted from when each was due. A failed request counts as late. Background jobs do not count.',
    {
      hasOneVerdict: true,
      buildForClients: (name, target, use) => use({ latencySlo }).latencySlo({ ...(target as LatencyTarget), name }),
    },
  ),
  objective('recovery', within, 'Goodput returns to 90% of its baseline within this time after the last fault.', {
    hasOneVerdict: true,
    buildForClients: (name, target, use) =>
      use({ goodputRecovers }).goodputRecovers({ within: target as number, share: RECOVERY_SHARE.measured, name }),
  }),
  objective(
    'queue delay',
    latencyTarget,
    'This percentage of messages reaches a worker in time. A message that is overdue at the end of the run counts as late.',
  ),
  guarantee(
    'writes',
    oneOf(term('never lost', { synonyms: ['durable'] })),
    'Every acknowledged write is kept (durability). With replicas, all writes are checked; without, the last write of each key.',
  ),
  guarantee(
    'reads',
    oneOf(term('never stale', { synonyms: ['linearizable'] })),
    'Every read returns the last acknowledged write (linearizability).',
    {
      hasOneVerdict: true,
    },
  ),
  guarantee(
    'messages',
    oneOf('never lost'),
    'The message of every successful request is processed, dead-lettered or still pending.',
  ),
  guarantee(
    'payments',
    oneOf(term('charged once', { synonyms: ['exactly once'] })),
    'Every successful request is charged once or is still pending, and no request is charged twice.',
  ),
  guarantee(
    'effects',
    oneOf(term('exactly once', { key: 'once each' })),
    'Every successful request has one effect or is still pending, and no request has two (exactly-once processing).',
  ),
  guarantee(
    'windows',
    oneOf(term('exactly once', { key: 'each event once' })),
    'Every event is counted once in the results or is still pending. An event that is too late for its window counts as missing.',
  ),
  guarantee(
    'pages',
    oneOf('each row once'),
    'Every row that the previous listing returned is returned exactly once by the next listing.',
  ),
  guarantee(
    'locks',
    oneOf(term('mutual exclusion', { key: 'one holder at a time' })),
    'No lock holder writes after a later holder has written.',
  ),
];

export const checkTypeOf = (name: string): CheckType => CHECK_TYPES.find(({ key }) => key === name) as CheckType;

/** Returns whether a check is evaluated for components of a type, provided that they set the field that it may require. */
export const supportsCheck = (type: ComponentType, check: string): boolean =>
  checkTypeOf(check).buildForClients === undefined ? type.checks?.[check] !== undefined : type.clients !== undefined;

/** Returns whether a check is evaluated for this component. */
export function isCheckedBy(component: Component, check: string): boolean {
  const required = component.type.checks?.[check]?.requires;
  return supportsCheck(component.type, check) && (required === undefined || isSet(component, required));
}

/** Describes the types that a check is evaluated for, such as `queue` or ``workers with `inbox` ``. */
export const checkedTypeNames = (check: string): readonly string[] =>
  COMPONENT_TYPES.filter((type) => supportsCheck(type, check)).map(({ name, checks }) => {
    const required = checks?.[check]?.requires;
    return required === undefined ? name : `${name} with \`${required.name}\``;
  });

/** Returns every name that `expect` can use: `latency`, `latency (users)` and so on. */
export const checkTitlesOf = ({ promises, parts }: Design): readonly string[] =>
  promises.flatMap((check) => [check.name, ...scopesOf(check, parts).map((scope) => `${check.name} (${scope})`)]);

function scopesOf({ name, value }: CheckDesign, parts: readonly ComponentDesign[]): readonly string[] {
  if (isScoped(value)) return Object.keys(value.scopes);
  if (checkTypeOf(name).hasOneVerdict === true) return [];
  const components = parts.filter((part) => isCheckedBy(withType(part), name));
  return components.length < 2 ? [] : components.map((part) => part.name);
}

/** Returns the title that a name under `expect` stands for. Letter case and dashes do not matter. */
export const findTitle = (name: string, titles: readonly string[]): string | undefined =>
  titles.find((title) => plainName(title) === plainName(name));
