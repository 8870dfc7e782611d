/** Finds the errors in the `after`, `until` and `id` of a design's faults. */
import { ConfigError, parseFault, type FaultStep } from '../../sim/index.ts';
import type { FaultDesign } from '../core/design.ts';
import { suggestName } from '../core/suggestions.ts';
import { problemIf, type Inconsistency, type Unparsed } from '../framework/validation.ts';

type NodeProblems = (name: string, path: string) => readonly Inconsistency[];

export function stepProblems(
  faults: readonly FaultDesign[],
  index: number,
  unparsed: Unparsed,
  nodeProblems: NodeProblems,
): readonly Inconsistency[] {
  const path = `faults.${index}`;
  const { values } = faults[index] as FaultDesign;
  const ids = faults.map((fault) => fault.values['id']);
  const both = (a: string, b: string, name = b): readonly Inconsistency[] =>
    problemIf(a in values && b in values && values[b] !== false, `${path}.${a}`, `use either \`${a}\` or \`${name}\``);
  const inStep = (key: string): readonly Inconsistency[] => {
    const step = values[key] as FaultStep | undefined;
    if (typeof step !== 'object' || unparsed.has(path, key)) return [];
    const id = typeof step.since === 'string' ? step.since.replace(/ .*/, '') : undefined;
    const known = ids.filter((one): one is string => typeof one === 'string');
    return [
      ...problemIf(
        'reaches' in step,
        `${path}.${key}.reaches`,
        'this step never occurs, because a design has no `sometimes` checks; use another verb, such as `becomes`',
      ).map((one): Inconsistency => ({ ...one, isWarning: true })),
      ...engineProblems(step, `${path}.${key}`),
      ...(['node', 'peer'] as const).flatMap((part) =>
        [step[part] ?? []].flat().flatMap((name) => nodeProblems(name, `${path}.${key}.${part}`)),
      ),
      ...problemIf(
        id !== undefined && !known.includes(id),
        `${path}.${key}.since`,
        `no enabled fault has \`id: ${id}\`${known.length === 0 ? '' : suggestName(id ?? '', known)}`,
      ),
    ];
  };
  return [
    ...both('after', 'at'),
    ...both('until', 'for'),
    ...both('until', 'stays', 'permanent'),
    ...problemIf(
      ids[index] !== undefined && ids.indexOf(ids[index]) < index,
      `${path}.id`,
      'another fault has this id',
    ),
    ...inStep('after'),
    ...inStep('until'),
  ];
}

/** The engine has the rules that relate the fields of a step. */
function engineProblems(after: FaultStep, path: string): readonly Inconsistency[] {
  try {
    parseFault({ kind: 'pause', node: '$node', after }, '');
    return [];
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return [{ path: error.field.replace('.after', path), message: `expected ${error.expected}` }];
  }
}
