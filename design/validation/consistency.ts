/**
 * What is wrong with a document beyond its single fields: names that nobody has, and parts that do not go together. Where something could not be
 * read, nothing is missed that may stand there.
 */
import { checkProblems } from './check-problems.ts';
import { didYouMean } from '../core/suggestions.ts';
import { nodesOf, withImplied, type Design, type FaultDesign } from '../language/topology.ts';
import { FAULTS } from '../language/fault-types.ts';
import { namesOf, noPart, partNamed, type Inconsistency, type Known, type Unread } from '../framework/validation.ts';
import { callProblems, partProblems, valuesOf } from './component-problems.ts';

export function inconsistencies(read: Design, unread: Unread): readonly Inconsistency[] {
  const design: Known = { ...read, unread };
  if (namesOf(design).length === 0) return [];
  const found = [
    ...nameProblems(design),
    ...design.parts.flatMap((part) => callProblems(part, design)),
    ...design.parts.flatMap((part) => partProblems(part, design)),
  ];
  // What is said of calls would be said again of the ring that they make.
  return [
    ...(found.length > 0 ? [] : ringProblems(design)),
    ...found,
    ...faultProblems(design),
    ...checkProblems(design),
  ];
}

/** Shards are called after their store, and another part may have that name. */
function nameProblems(design: Known): Inconsistency[] {
  return design.parts.flatMap((part) => {
    const { name } = part;
    const most = Math.max(1, ...valuesOf(part, 'shards', design).map(Number));
    const shards = most === 1 ? [] : Array.from({ length: most }, (_, i) => `${name}-${i + 1}`);
    const taken = shards.find((shard) => partNamed(design, shard) !== undefined);
    return taken === undefined
      ? []
      : [{ path: `parts.${taken}`, message: `a shard of ${name} is called so: choose another name` }];
  });
}

/** A part that calls itself, through others or not, never answers. */
function ringProblems(design: Known): Inconsistency[] {
  const done = new Set<string>();
  const ringFrom = (name: string, way: readonly string[]): readonly string[] | undefined => {
    if (way.includes(name)) return [...way.slice(way.indexOf(name)), name];
    if (done.has(name)) return undefined;
    for (const { to } of partNamed(design, name)?.calls ?? []) {
      const ring = ringFrom(to, [...way, name]);
      if (ring !== undefined) return ring;
    }
    done.add(name);
    return undefined;
  };
  for (const name of namesOf(design)) {
    const ring = ringFrom(name, []);
    if (ring !== undefined)
      return [
        { path: `parts.${ring[0]}.calls.${ring[1]}`, message: `calls go round and never end: ${ring.join(' → ')}` },
      ];
  }
  return [];
}

function faultProblems(design: Known): Inconsistency[] {
  return design.faults.flatMap((fault, i) => {
    const at = `faults.${i}`;
    const struck = targetProblems(fault, design).map((message) => ({
      path: `${at}.${fault.kind.replaceAll('-', ' ')}`,
      message,
    }));
    const late = Number(fault.values['at']) >= design.run && !design.unread.has('', 'run');
    return late ? [...struck, { path: `${at}.at`, message: 'it begins after the end of the run' }] : struck;
  });
}

function targetProblems({ kind, on }: FaultDesign, design: Known): string[] {
  const target = FAULTS[kind]?.target;
  if (target === 'zone' || target === 'region') {
    const known = placesOf(design, target);
    const { parts, unread } = design;
    const field = target === 'zone' ? 'zones' : 'region';
    if (unread.parts.length > 0 || parts.some(({ name }) => unread.has(`parts.${name}`, field))) return [];
    return on.flatMap((name) =>
      known.includes(String(name))
        ? []
        : [
            `there is no ${target} ${String(name)}${didYouMean(String(name), known) || `; there are ${known.join(', ') || 'none'}`}`,
          ],
    );
  }
  return on.flat().flatMap((name) => {
    if (name === '*') return target === 'sides' || target === 'link' ? [] : ['expected names, not *'];
    const nodes = nodesNamed(name, design);
    if (nodes === undefined) return noSuchNode(name, design) ?? [];
    const part = partNamed(design, name);
    return target === 'clients' && part?.is !== 'clients' ? [`${name}: only clients make load`] : [];
  });
}

function noSuchNode(name: string, design: Known): string | undefined {
  const whole = name.replace(/\..+$/, '');
  const part = partNamed(design, whole);
  if (part === undefined) return design.unread.parts.includes(whole) ? undefined : noPart(name, design);
  if (['copies', 'replicas'].some((field) => design.unread.has(`parts.${whole}`, field))) return undefined;
  return `there is no copy ${name}; there are ${withImplied(part, design).flatMap(nodesOf).join(', ')}`;
}

/** The nodes of a part, or one copy of it. Copies that only a variant has are known too. */
function nodesNamed(name: string, design: Known): readonly string[] | undefined {
  for (const part of design.parts.flatMap((one) => withImplied(one, design))) {
    const counts = design.variants.filter((variant) => variant.part === part.name && variant.to === undefined);
    const all = [
      part,
      ...counts.flatMap(({ field, values }) =>
        values.map((value) => ({ ...part, values: { ...part.values, [field]: value } })),
      ),
    ];
    const nodes = new Set(all.flatMap(nodesOf));
    if (part.name === name) return nodesOf(part);
    if (nodes.has(name)) return [name];
  }
  return undefined;
}

function placesOf({ parts }: Design, target: 'zone' | 'region'): readonly string[] {
  return [
    ...new Set(
      parts.flatMap(({ values }) =>
        target === 'zone'
          ? ((values['zones'] ?? []) as readonly string[])
          : values['region'] === undefined
            ? []
            : [String(values['region'])],
      ),
    ),
  ];
}
