/** The row `growth-designs` leaves out no component type, and no field that sets a size. */
import { expect, test } from '@jest/globals';
import { GROWING_DESIGNS } from '../../bench/workloads/growing-designs.ts';
import { COMPONENT_TYPES } from '../../design/language/component-types.ts';
import { designIn } from '../design/small-designs.ts';

const FIELDS = ['keys', 'instances', 'shards', 'partitions', 'brokers', 'replicas'];

const pairs = GROWING_DESIGNS.map(({ source }) => [1, 10].map((factor) => designIn(source(factor, 5))));

test.each(COMPONENT_TYPES)('multiplies the data and every size of the type $name', ({ key, fields }) => {
  const uses = pairs.flatMap(([small, large]) =>
    small.components.flatMap(({ is, values }, i) =>
      is === key ? { isLonger: large.run > small.run, before: values, after: large.components[i].values } : [],
    ),
  );
  const grows = (field) =>
    uses.some(({ before, after }) => JSON.stringify(before[field.key]) !== JSON.stringify(after[field.key]));
  expect(uses.some(({ isLonger }) => isLonger)).toBe(true);
  expect(fields.filter((field) => FIELDS.includes(field.name) && !grows(field)).map(({ name }) => name)).toEqual([]);
});
