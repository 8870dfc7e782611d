/** The scenario that a document describes. */
import { ConfigError, defineScenario, holds, violates, type Scenario } from '../sim/index.ts';
import { chosen, nodesAt, type Design, type Values } from './language/topology.ts';
import { faultsOf } from './build/faults.ts';
import { MODELS } from './models.ts';
import { networkOf } from './network.ts';
import { isAsWritten, withParams } from './language/overrides.ts';
import type { CustomComponent } from './framework/custom-component.ts';
import { paramsOf } from './parameters.ts';
import { placePart, refsOf } from './build/nodes.ts';
import { checksOf, expectedOf } from './build/checks.ts';
import type { Site } from './framework/calls.ts';

/** `own`: the user's own parts, by the word that stands after `is`. */
export function scenarioOf(design: Design, own: Readonly<Record<string, CustomComponent>> = {}): Scenario {
  const { name, question, seed, places } = design;
  for (const [type, make] of Object.entries(own)) {
    if (typeof make !== 'function')
      throw new ConfigError(`uses.${type}`, make, 'a module whose default export is made with defineComponent');
  }
  return defineScenario({
    name,
    question,
    params: paramsOf(design),
    duration: (given) => withParams(design, given).run,
    recovery: false,
    ...(seed === undefined ? {} : { seed }),
    build({ world, params: given, duration }) {
      const effective = withParams(design, given);
      world.links(networkOf(effective.network));
      const parts = chosen(effective, {});
      const nodes = refsOf(parts, world);
      const named = new Map(parts.map((part) => [part.name, part]));
      const site: Site = { world, duration, parts: named, nodes, own, use: MODELS, places };
      for (const part of parts) placePart(part, site);
      return { parts, nodes, effective };
    },
    faults: ({ parts, effective }) => faultsOf(effective.faults, (target) => nodesAt(target, parts), places),
    checks: (kept) => [...checksOf(kept.effective.promises, kept, MODELS).values()].flat(),
    expect(given) {
      const { checks, also } = expectedWith(design, given);
      return checks.length + also.length === 0 ? holds() : violates(checks, { also });
    },
  });
}

/** The checks that must be violated, and those that may be. `expect` describes the design as written: other values may fix it. */
export function expectedWith(design: Design, params: Values): ReturnType<typeof expectedOf> {
  if (design.broken.length === 0) return { checks: [], also: [] };
  const effective = withParams(design, params);
  const { checks, also } = expectedOf(effective, chosen(effective, {}), {});
  return isAsWritten(design, params) ? { checks, also } : { checks: [], also: [...checks, ...also] };
}
