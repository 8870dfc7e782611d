import { describe, expect, test } from '@jest/globals';
import * as designs from '../../design/index.ts';
import * as engine from '../../sim/index.ts';
import { CASES, resultOf } from './behaviour-cases.ts';
import { released } from './surface.ts';

describe.each([
  ['0.4.0', { legacyBehaviour: true }],
  ['0.6.0', { legacyDesigns: true }],
  ['0.7.0', { behaviour: 7 }],
])('with the behaviour of %s', (release, options) => {
  test.each(Object.entries(CASES[release]))('a run without %s has the result of that release', (name, given) => {
    const recorded = released('behaviour.json', release)[name];
    expect(resultOf(given, { engine, designs }, options)).toEqual(recorded);
    expect(resultOf(given, { engine, designs })).not.toEqual(recorded);
  });
});
