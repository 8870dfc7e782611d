/** A seeded sample of generated designs. generated.validate.ts runs more. */
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { COMPONENT_TYPES } from '../../../design/language/component-types.ts';
import { subsystems } from './design-arbitrary.ts';
import { testGeneratedDesigns } from './design-properties.ts';
import { testOpenNetworks } from './open-networks.ts';

testGeneratedDesigns(12);
testOpenNetworks(6);

test('the generator produces every component type', () => {
  const types = fc
    .sample(subsystems('a'), 300)
    .flatMap(({ components }) => Object.values(components).map(({ is }) => is));
  expect([...new Set(types)].sort()).toEqual(COMPONENT_TYPES.map(({ key }) => key).sort());
});
