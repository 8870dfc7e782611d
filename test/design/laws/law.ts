/** Applies a law to every type in the registry, and to every preset. The component under test is named `it`. */
import { describe, expect, test } from '@jest/globals';
import { findTerm } from '../../../design/core/terms.ts';
import { COMPONENT_TYPES } from '../../../design/language/component-types.ts';
import { withShortTimers } from '../../support/short-timers.ts';
import { draft, merged, runOf } from '../fields/drafts.ts';
import { hostOf } from '../fields/hosts.ts';

const SINK = 'it: { calls: sink }, sink: { type: courier }';

/** Entries that make the work of a type visible, in addition to its host. */
const GIVEN = {
  cache: 'users: { reads: 100% }',
  'card provider': 'it-source: { timeout: 2s }, users: { calls: { it-source: { timeout: 3s } } }',
  'event handler': SINK,
  'lock service': `users: { calls: jobs }, jobs: { type: queue, visibility timeout: 500ms }, files: { type: kv store },
    crew: { type: workers, queue: jobs, lock: page, calls: { it: { timeout: 200ms }, files: {} } }`,
  'log processor': `${SINK}, it-source: { partitions: 8 }`,
  'outbox service': 'crew: { type: workers, queue: it-queue }',
  projection: 'users: { reads: 100% }',
  workers: `${SINK}, it-source: { visibility timeout: 1s }`,
};

const SUBJECTS = COMPONENT_TYPES.flatMap((type) =>
  [type, ...(type.presets ?? [])].map(({ name }) => ({
    name,
    type,
    has: (field) => findTerm(type.fields, field)?.name === field,
    /** Returns the host with further entries. */
    design: (...entries) =>
      merged(
        hostOf(type.name, 'it'),
        ...[
          `it: { type: ${name} }`,
          'users' in hostOf(type.name, 'it').components
            ? 'users: { rate: 20/s, reads: 0%, keys: 1000, skew: uniform }'
            : '',
          GIVEN[type.name] ?? '',
          ...entries,
        ].map(draft),
      ),
  })),
);

export const resultOf = (design) => runOf(design, withShortTimers).result;

/** `exemptions` maps each reason to the names of types or presets, or to a test of the subject. */
export function law(title, exemptions, declareTests) {
  const covers = (rule, subject) =>
    Array.isArray(rule) ? rule.includes(subject.name) || rule.includes(subject.type.name) : rule(subject);
  describe(title, () => {
    test('each exemption applies to a type', () => {
      const rules = Object.values(exemptions).flatMap((rule) =>
        Array.isArray(rule) ? rule.map((name) => [name]) : rule,
      );
      expect(rules.filter((rule) => !SUBJECTS.some((subject) => covers(rule, subject)))).toEqual([]);
    });
    for (const subject of SUBJECTS)
      if (!Object.values(exemptions).some((rule) => covers(rule, subject)))
        describe(subject.name, () => declareTests(subject));
  });
}
