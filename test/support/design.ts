import type { Scenario } from '../../sim/index.ts';

/** Returns the named scenario of a file that exports several. */
export function designOf(designs: readonly Scenario[], name: string): Scenario {
  const design = designs.find((one) => one.name === name);
  if (design === undefined) throw new Error(`no ${name} among ${designs.map((one) => one.name).join(', ')}`);
  return design;
}
