/**
 * Destroy a component that every route of an endpoint needs. The checks cannot all hold, `recovery` cannot hold, and `weak-points` names
 * the component. If it has two nodes, the scan names the pair, and not one of them.
 */
import { expect, test } from '@jest/globals';
import { generateDesigns, textOf } from './designs.ts';
import { isManaged, nth, scannerOf, shardsOf, statusesWithout, withOneRoute, withoutReleases } from './removal.ts';

function brokenByRemoval(design, number) {
  const name = nth(design.needs, number >> 1);
  const { recovery, ...others } = statusesWithout(design, shardsOf(design, name).flat());
  const steady = withoutReleases(design);
  const nodes = nth(shardsOf(steady, name), number >> 1);
  const kind = nth(['kill', 'pause', 'cut off'], number >> 2);
  const isNamed = scannerOf(steady);
  const failures = {
    [`every check holds without ${name}`]: Object.values(others).every((status) => status === 'held'),
    [`recovery holds without ${name}`]: recovery === 'held',
    [`weak-points misjudges ${kind} ${nodes.join(' + ')}`]: isNamed(nodes, kind) === isManaged(steady, nodes[0]),
    [`weak-points blames the redundant ${nodes[0]}`]: nodes.length > 1 && isNamed([nodes[0]], 'kill'),
  };
  return Object.keys(failures).filter((failure) => failures[failure]);
}

export function testRemove(designs) {
  const numbered = generateDesigns(designs, 3, { isCalm: true }).map((design, number) => [
    withOneRoute(design, number),
    number,
  ]);
  test.each(numbered)(
    'design %#: the loss of a component that an endpoint needs is reported @slow',
    (design, number) => {
      const text = textOf(design);
      expect({ text, broken: brokenByRemoval(design, number) }).toEqual({ text, broken: [] });
    },
  );
}
