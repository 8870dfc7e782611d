/** Validates the `limits` section, and warns about entries that exclude nothing from a search. */
import { EMBEDDED } from '../components/load-balancer.ts';
import type { Design } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { suggestTerm } from '../core/suggestions.ts';
import { hostOf } from '../framework/hosting.ts';
import { harmless, noEffectIf, problemIf, type Inconsistency } from '../framework/validation.ts';
import { FAULT_TYPES } from '../language/fault-types.ts';
import { EVERY_KIND, HEALING_KINDS, MUST_HEAL, SPARE } from '../language/search-limits.ts';
import { SEARCH_LIMITS } from '../language/top-level.ts';
import { expandComponents, machinesAt, nodeIdsOf } from '../language/topology.ts';

const SPARE_PATH = `${SEARCH_LIMITS.key}.${SPARE.key}`;
const MUST_HEAL_PATH = `${SEARCH_LIMITS.key}.${MUST_HEAL.key}`;

/** The faults with a duration that `freezeOutsideCore` never makes permanent. */
const ALWAYS_HEALED: readonly string[] = ['kill', 'traffic-spike', 'hot-key'];

function kindProblems(name: string): readonly Inconsistency[] {
  if (name === EVERY_KIND.key) return [];
  const type = FAULT_TYPES.find(({ key }) => key === name);
  if (type === undefined)
    return [{ path: MUST_HEAL_PATH, message: `unknown fault type "${name}"${suggestTerm(name, HEALING_KINDS)}` }];
  return [
    ...problemIf(type.isInstant === true, MUST_HEAL_PATH, `\`${name}\` has no duration, so it cannot heal; remove it`),
    ...harmless(
      noEffectIf(ALWAYS_HEALED.includes(type.kind), MUST_HEAL_PATH, `a search always heals \`${name}\`; remove it`),
    ),
  ];
}

export function limitProblems(
  { limits: values = {} }: Design,
  nameProblems: (name: string, path: string) => readonly Inconsistency[],
): readonly Inconsistency[] {
  return [
    ...(valueOf({ values }, SPARE) ?? []).flatMap((name) => nameProblems(name, SPARE_PATH)),
    ...(valueOf({ values }, MUST_HEAL) ?? []).flatMap(kindProblems),
  ];
}

export function ineffectiveSpares(design: Design): readonly Inconsistency[] {
  const names = valueOf({ values: design.limits ?? {} }, SPARE);
  if (names === undefined) return [];
  const components = expandComponents(design);
  const exempt = [...components.values()]
    .filter((one) => valueOf(one, EMBEDDED) || hostOf(one) !== undefined)
    .flatMap(nodeIdsOf);
  return names.flatMap((name) => {
    const nodes = machinesAt(name, components);
    const reason =
      nodes.length === 0
        ? `only another variant has ${name}; name its component`
        : `"${name}" is no machine, so a search never targets it; remove it`;
    return harmless(
      noEffectIf(
        nodes.every((id) => exempt.includes(id)),
        SPARE_PATH,
        reason,
      ),
    );
  });
}
