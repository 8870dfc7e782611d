/** The deprecated keys `parts` and `promises` of a parsed design. */
import { expect, test } from '@jest/globals';
import { designToTypeScript, machinesOf, parseDesign, scenarioOf } from '../../design/index.ts';
import { run } from '../../sim/index.ts';

const designWith = (instances, latency) =>
  parseDesign(
    `question: Is it fast?
duration: 2s
components:
  users: { type: clients, rate: 20/s, calls: api }
  api: { type: server, instances: ${instances} }
checks: { latency: 50% within ${latency} }`,
    'keys',
  ).design;

function behaviourOf(design) {
  const { digest, status } = run(scenarioOf(design), { seed: '1' });
  return [digest, status, machinesOf(design), designToTypeScript(design)];
}

test('a change takes effect under either key, also in a copy', () => {
  const before = designWith(1, '1s');
  const after = designWith(2, '1us');
  const { components, checks, aliasDigests: _, ...stored } = after;
  const expected = behaviourOf(after);
  expect(behaviourOf(before)).not.toEqual(expected);
  for (const design of [{ ...before, components, checks }, { ...before, parts: components, promises: checks }, stored])
    expect(behaviourOf(JSON.parse(JSON.stringify(design)))).toEqual(expected);
});
