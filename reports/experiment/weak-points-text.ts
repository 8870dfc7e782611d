/** What a system's parts take with them, on the terminal and as cells. */
import type { Damage } from '../../sim/experiment/weak-points.ts';
import { csvLine } from '../base/csv.ts';
import { counted, length } from '../base/quantity.ts';
import type { Cells } from './rows.ts';
import { textTable } from './text-table.ts';

/** No design serves without its network, its disks or all copies of a part: what counts of these is how it comes back. */
const isAvoidable = ({ shared }: Damage): boolean => !['role', 'network', 'disks'].includes(shared?.is ?? '');

const isPair = ({ nodes, shared }: Damage): boolean => nodes.length > 1 && shared === undefined;

/** Whether one part, one place or one thing that was named is enough to take the service down. */
export const isSinglePoint = (damage: Damage): boolean => damage.takesDown && isAvoidable(damage) && !isPair(damage);

export function partText({ shared, nodes }: Damage): string {
  if (shared === undefined) return nodes.join(' + ');
  if (!('name' in shared)) return `the ${shared.is}`;
  return shared.is === 'named' ? shared.name : `${shared.is === 'role' ? 'every' : shared.is} ${shared.name}`;
}

export const lostText = ({ lost, of }: Damage): string => shareText(lost / Math.max(1, of));

export const backText = ({ backAfter }: Damage): string =>
  typeof backAfter === 'string' ? backAfter : backAfter === 0 ? 'at once' : length(backAfter);

const shareText = (share: number): string =>
  share === 0 ? '0 %' : share < 0.001 ? '< 0.1 %' : `${(share * 100).toFixed(1)} %`;

/** What hurt nobody is not told. */
export const isHarmful = ({ lost, of, takesDown, broke }: Damage): boolean =>
  takesDown || broke.length > 0 || lost > of / 100;

export const serviceText = ({ takesDown, downFor }: Damage): string =>
  takesDown ? `DOWN${downFor === undefined ? '' : ` for ${downFor.join(', ')}`}` : 'up';

const weakCells = (damages: readonly Damage[]): Cells => ({
  head: ['part', 'blow', 'service', 'broke', 'answers lost', 'back after'],
  rows: damages.map((damage) => [
    partText(damage),
    damage.kind,
    serviceText(damage),
    damage.broke.join(', '),
    lostText(damage),
    backText(damage),
  ]),
});

/** The answer in a sentence. */
export function weakSentence(damages: readonly Damage[]): string {
  const down = damages.filter((damage) => damage.takesDown && isAvoidable(damage));
  const named = (some: readonly Damage[]): string[] => [...new Set(some.map(partText))];
  const alone = named(down.filter(isSinglePoint));
  if (alone.length > 0)
    return `${alone.join(', ')} ${alone.length === 1 ? 'takes the service down alone' : 'take the service down, each alone'}`;
  const isTried = damages.some(isPair);
  const none = isTried ? 'nor does any pair' : 'pairs were not tried';
  const pairs = down.length === 0 ? none : `these pairs do: ${named(down).join(', ')}`;
  return `no part takes the service down alone; ${pairs}`;
}

export function weakPointsText(damages: readonly Damage[]): string {
  const told = damages.filter(isHarmful);
  const { head, rows } = weakCells(told);
  const quiet = damages.length - told.length;
  const rest = quiet === 0 ? '' : `\n\n${counted(quiet, 'blow')} cost less than one answer in a hundred`;
  const table = told.length === 0 ? '' : `${textTable(head, rows, 4)}${rest}\n\n`;
  return `${table}${weakSentence(damages)}`;
}

/** Durations in µs. */
export const weakPointsCsv = (damages: readonly Damage[]): string =>
  [
    csvLine(['part', 'blow', 'takes_down', 'answers_lost', 'answers_without', 'back_after_us', 'broke']),
    ...damages.map((damage) =>
      csvLine([
        partText(damage),
        damage.kind,
        String(damage.takesDown),
        damage.lost,
        damage.of,
        damage.backAfter,
        damage.broke.join('; '),
      ]),
    ),
  ].join('');
