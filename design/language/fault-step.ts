/** The step of a node at which a fault of a YAML design starts (`after`) or ends (`until`). */
import { STEP_VERBS } from '../../sim/internal.ts';
import { field } from '../core/field.ts';
import { either, record } from '../core/record-types.ts';
import { anyText, count, duration, nameList, period, type ValueType } from '../core/value-types.ts';

const matching = (expected: string, pattern: string): ValueType<string> => ({
  expected,
  schema: { type: 'string', pattern },
  parse: (given) => (typeof given === 'string' && new RegExp(pattern).test(given) ? given : undefined),
});

const ID = '[A-Za-z][\\w.-]{0,47}';

export const faultId = matching('a name of letters, digits, dots and dashes', `^${ID}$`);

const since = either<number | string>(duration, matching('`<id> starts` or `<id> ends`', `^${ID} (?:starts|ends)$`));

/** The targets that stand for the node and the peer of the `after` step. */
export const STEP_TARGETS: readonly string[] = ['$node', '$peer'];

export const step = record([
  field('node', nameList, 'The components or instances that may take the step.', { absent: 'any' }),
  field('role', anyText, 'The role of the node, instead of `node`.', { absent: 'any' }),
  ...STEP_VERBS.map((verb) =>
    field(verb, anyText, `The name of what the node ${verb}. \`*\` matches any text.`, { absent: 'another verb' }),
  ),
  field('peer', nameList, 'The components or instances at the other end of the message.', { absent: 'any' }),
  field('nth', count, 'Which of the matching steps is meant.', { absent: '1' }),
  field('since', since, 'The time from which steps count.', { absent: '0' }),
  field('delay', period, 'The time from the step to the fault.', { absent: '1us' }),
  field('deadline', period, 'Without the step by this time, the fault is left out, or ends.', { absent: 'none' }),
]);
