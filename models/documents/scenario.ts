/** The scenario that a document describes. */
import { choice, defineScenario, holds, violates, type Param, type Scenario } from '../../sim/index.ts';
import { chosen, nodesAt, type Design } from './design.ts';
import { faultsOf } from './faults.ts';
import { MODELS } from './models.ts';
import { networkOf } from './network.ts';
import type { OwnPart } from './own-part.ts';
import { placePart, refsOf } from './parts.ts';
import { checksOf, expectedOf } from './promises.ts';
import type { Site } from './site.ts';

/** `own`: the user's own parts, by the word that stands after `is`. */
export function scenarioOf(design: Design, own: Readonly<Record<string, OwnPart>> = {}): Scenario {
  const { name, question, run, seed, network, promises, places } = design;
  return defineScenario({
    name,
    question,
    params: paramsOf(design),
    duration: run,
    recovery: false,
    ...(seed === undefined ? {} : { seed }),
    build({ world, params: given, duration }) {
      world.links(networkOf(network));
      const parts = chosen(design, given);
      const nodes = refsOf(parts, world);
      const named = new Map(parts.map((part) => [part.name, part]));
      const site: Site = { world, duration, parts: named, nodes, own, use: MODELS, places };
      for (const part of parts) placePart(part, site);
      return { parts, nodes };
    },
    faults: ({ parts }) => faultsOf(design.faults, (target) => nodesAt(target, parts)),
    checks: (kept) => [...checksOf(promises, kept, MODELS).values()].flat(),
    expect(given) {
      if (design.broken.length === 0) return holds();
      const { checks, also } = expectedOf(design, chosen(design, given), given);
      return violates(checks, { also });
    },
  });
}

/** A parameter for each field with variants. */
export const paramsOf = ({ variants }: Design): Readonly<Record<string, Param<string>>> =>
  Object.fromEntries(
    variants.map(({ param, texts }) => [param, choice(texts[0] as string, texts, 'as the document names them')]),
  );
