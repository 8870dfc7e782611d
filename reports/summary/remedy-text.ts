/** Describes the changes under which the checks of a design held. The terminal and the workbench show the same text. */
import type { Price, Remedies, Remedy, ChangeResult } from '../../sim/internal.ts';
import { counted, grouped, length } from '../../explain/base/quantity.ts';
import { printable } from '../../explain/base/printable.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import type { Paint } from '../base/paint.ts';
import { wrap } from '../base/wrap.ts';
import { number, percent } from './tables.ts';
import { DEFAULT_WIDTH } from './widths.ts';

export const REMEDIES_HEADING = 'Changes under which the checks held';

export const remedyOption = ({ param, value }: Remedy): string => `-p ${quoted(`${param}=${value}`)}`;

/** Returns the price of a change, what it gives up, and the limits of its confirmation. */
export function remedyDetails({ after, kind, givesUp, caveats, outlastsUs }: Remedy, before: Price): readonly string[] {
  const metric = (name: string, key: keyof Price, format: (value: number) => string): string => {
    const [from, to] = [before, after].map((price) => format(price[key]));
    return from === to ? `${name} ${to}` : `${name} ${from} → ${to}`;
  };
  const price = [
    metric('completed requests', 'completed', grouped),
    ...(before.workDone + after.workDone > 0 ? [metric('work done', 'workDone', grouped)] : []),
    metric('errors', 'errorRate', percent),
    metric('p99', 'p99Us', length),
    metric('instances', 'instances', grouped),
    ...(before.cost === after.cost ? [] : [metric('cost', 'cost', number)]),
  ];
  const fitsLoad = (kind === 'tuned' || kind === 'capacity') && outlastsUs === undefined;
  const sizing = fitsLoad ? ' The number is sized for this load.' : '';
  return [price.join(', '), givesUp + sizing, ...caveats];
}

const REJECTIONS: readonly (readonly [ChangeResult, string])[] = [
  ['failed', 'did not make every check hold'],
  ['no effect', 'had no effect'],
  ['side effects', 'did less work or other harm'],
  ['not confirmed', 'failed on another seed, with other faults or in a longer run'],
];
const MAX_FIELDS = 40;

/** Says what was tried. Without a remedy, it names the fields. */
export function remedyTrials({ before, remedies, tried, runs }: Remedies): readonly string[] {
  if (before === undefined) return ['No change was tried, because every check holds with the full load of the design.'];
  const rejected = REJECTIONS.flatMap(([result, text]) => {
    const count = tried.filter((one) => one.result === result).length;
    return count === 0 ? [] : `${grouped(count)} ${text}`;
  });
  const total = `Tried ${counted(tried.length, 'change')} of single fields in ${counted(runs, 'run')}`;
  const account = rejected.length === 0 ? `${total}.` : `${total}: ${rejected.join(', ')}.`;
  if (remedies.length > 0)
    return [
      account,
      'Each change above was confirmed on other seeds, in a longer run and, unless it says otherwise, with milder and harsher faults.',
    ];
  const fields = [...new Set(tried.map(({ param }) => param))];
  const more = fields.length > MAX_FIELDS ? `, and ${fields.length - MAX_FIELDS} more` : '';
  return [
    account,
    ...(fields.length === 0 ? [] : [`Fields: ${fields.slice(0, MAX_FIELDS).join(', ')}${more}.`]),
    'The design may need several changes, or another component or call.',
  ];
}

export function remedyLines(found: Remedies, paint: Paint, width: number = DEFAULT_WIDTH): readonly string[] {
  const { before, remedies } = found;
  const indented = (indent: number, texts: readonly string[]): readonly string[] =>
    texts.flatMap((text) => wrap(printable(text), width - indent)).map((line) => ' '.repeat(indent) + line);
  return [
    `    ${paint.strong(remedies.length === 0 ? `${REMEDIES_HEADING}: none` : REMEDIES_HEADING)}`,
    ...remedies.flatMap((remedy, i) => [
      `    ${i + 1}. ${paint.strong(printable(remedyOption(remedy)))}`,
      ...indented(7, remedyDetails(remedy, before as Price)),
    ]),
    ...indented(4, remedyTrials(found)).map((line) => paint.dim(line)),
  ];
}
