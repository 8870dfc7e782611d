/** Validates the `promises` and `expect` of a YAML design against its components. */
import { CHECKED_TYPES, checkedTypeOf, isScoped, SCOPE_TYPES } from '../core/scoped-target.ts';
import type { Design, CheckDesign } from '../language/topology.ts';
import { noPart, partNamed, told, type Inconsistency, type Known } from '../framework/validation.ts';
import { didYouMean } from '../core/suggestions.ts';

/** `expect` ignores letter case and treats dashes as spaces. */
const plain = (name: string): string => name.toLowerCase().replaceAll(/[\s_-]+/g, ' ');

/** Every name that `expect` can use: `latency`, `latency (users)` and so on. */
export const checkTitlesOf = (design: Pick<Design, 'promises' | 'parts'>): readonly string[] =>
  design.promises.flatMap((promise) => [promise.name, ...scopedTitlesOf(promise, design)]);

/** Returns the title that a name under `expect` stands for. */
export const titleFor = (name: string, titles: readonly string[]): string | undefined =>
  titles.find((title) => plain(title) === plain(name));

export function checkProblems(design: Known): Inconsistency[] {
  const { promises, broken, unread } = design;
  const names = checkTitlesOf(design);
  const unknown = broken.filter((name) => titleFor(name, names) === undefined);
  return [
    ...promises.flatMap((promise) => targetProblems(promise, design)),
    ...unknown
      .filter((name) => !unread.has('promises', name) && !unread.has('', 'promises'))
      .map((name) => ({
        path: 'expect',
        message: `${name} is not promised${didYouMean(name, names) || `; promised are ${names.join(', ') || 'none'}`}`,
      })),
  ];
}

/** The titles of a check's scoped versions, such as `latency (users)`. */
function scopedTitlesOf({ name, value }: CheckDesign, { parts }: Pick<Design, 'parts'>): readonly string[] {
  if (isScoped(value)) return Object.keys(value.scopes).map((scope) => `${name} (${scope})`);
  if (['latency', 'recovery', 'reads'].includes(name)) return [];
  const components = parts.filter((part) => CHECKED_TYPES[name]?.includes(checkedTypeOf(part)));
  return components.length < 2 ? [] : components.map((part) => `${name} (${part.name})`);
}

function targetProblems({ name, value }: CheckDesign, design: Known): Inconsistency[] {
  const path = `promises.${name}`;
  const types = CHECKED_TYPES[name] ?? [];
  const needed = name === 'locks' ? ['lock service'] : types;
  if (design.unread.parts.length > 0) return [];
  const scopes = isScoped(value) ? Object.keys(value.scopes) : [];
  const allowed = [...types, ...(SCOPE_TYPES[name] ?? [])];
  const namesJobs = scopes.length > 0 && types.includes('clients');
  if (!namesJobs && !design.parts.some((part) => needed.includes(checkedTypeOf(part))))
    return [{ path, message: `nobody can keep it: expected a part that is ${needed.join(' or ')}` }];
  return scopes.flatMap((scope) => {
    const part = partNamed(design, scope);
    if (part === undefined) return told(path, noPart(scope, design));
    if (allowed.includes(checkedTypeOf(part))) return [];
    const candidates = design.parts.filter((one) => allowed.includes(checkedTypeOf(one))).map((one) => one.name);
    return [
      {
        path,
        message: `${name} cannot be checked for "${scope}", which has the type ${part.is}; name one of ${candidates.join(', ')}`,
      },
    ];
  });
}
