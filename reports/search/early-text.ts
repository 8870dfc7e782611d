/** Formats the notices that a search prints while it runs. A bar in the margin sets them apart from its final report. */
import { printable } from '../../explain/base/printable.ts';
import { brief } from '../../explain/facts/headline.ts';
import { counted } from '../../explain/base/quantity.ts';
import type { Paint } from '../formats/text.ts';
import { labelledLine } from '../print/terminal.ts';
import { headingText, momentText } from './finding-text.ts';
import type { FindingEntry } from './search-entry.ts';

const withBar = (lines: readonly string[], paint: Paint): string =>
  lines.map((line) => `${paint.dim('│')} ${line}`).join('\n');

/** Announces the first failure of a check, with its replay command. `isVerbose` adds its seed and its message. */
export function foundText({ finding, replayCommand }: FindingEntry, paint: Paint, isVerbose: boolean): string {
  const title = `${paint.bad('✗ found a failure:')} ${paint.strong(printable(headingText(finding)))}`;
  if (!isVerbose) return withBar([`${title}  ${paint.dim(printable(replayCommand))}`], paint);
  const faults =
    finding.faultsUnknown || finding.schedule.length === 0 ? '' : `  with ${counted(finding.schedule.length, 'fault')}`;
  return withBar(
    [
      `${title}  seed ${printable(finding.seed)}  ${momentText(finding)}${faults}`,
      `    ${printable(brief(finding.message, finding.experiment === undefined))}`,
      labelledLine('replay', printable(replayCommand), paint),
    ],
    paint,
  );
}
