/** Formats the results of a scan for single points of failure, for the terminal and as table cells. */
import type { FaultImpact } from '../../sim/experiment/weak-points.ts';
import { csvLine } from '../base/csv.ts';
import { counted, length } from '../base/quantity.ts';
import type { Cells } from './rows.ts';
import { textTable } from './text-table.ts';

/**
 * Returns false for faults that no design can survive: losing the network, all disks or all instances of a component.
 * For these, only the recovery matters.
 */
const isAvoidable = ({ shared }: FaultImpact): boolean => !['role', 'network', 'disks'].includes(shared?.is ?? '');

const isPair = ({ nodes, shared }: FaultImpact): boolean => nodes.length > 1 && shared === undefined;

/** Returns true if the failure of one component, location or named dependency is enough to take the service down. */
export const isSinglePointOfFailure = (damage: FaultImpact): boolean =>
  damage.takesDown && isAvoidable(damage) && !isPair(damage);

export function componentText({ shared, nodes }: FaultImpact): string {
  if (shared === undefined) return nodes.join(' + ');
  if (!('name' in shared)) return `the ${shared.is}`;
  return shared.is === 'named' ? shared.name : `${shared.is === 'role' ? 'every' : shared.is} ${shared.name}`;
}

export const lostText = ({ lost, of }: FaultImpact): string => shareText(lost / Math.max(1, of));

export const recoveryText = ({ backAfter }: FaultImpact): string =>
  typeof backAfter === 'string' ? backAfter : backAfter === 0 ? 'immediate' : length(backAfter);

const shareText = (share: number): string =>
  share === 0 ? '0 %' : share < 0.001 ? '< 0.1 %' : `${(share * 100).toFixed(1)} %`;

/** Returns true if the fault took the service down, violated a check or lost more than 1 % of the responses. */
export const isHarmful = ({ lost, of, takesDown, broke }: FaultImpact): boolean =>
  takesDown || broke.length > 0 || lost > of / 100;

export const serviceText = ({ takesDown, downFor }: FaultImpact): string =>
  takesDown ? `DOWN${downFor === undefined ? '' : ` for ${downFor.join(', ')}`}` : 'up';

const weakCells = (damages: readonly FaultImpact[]): Cells => ({
  head: ['component', 'fault', 'service', 'violated', 'responses lost', 'recovery'],
  rows: damages.map((damage) => [
    componentText(damage),
    damage.kind,
    serviceText(damage),
    damage.broke.join(', '),
    lostText(damage),
    recoveryText(damage),
  ]),
});

/** Returns the conclusion of the scan in one sentence. */
export function weakPointsConclusion(damages: readonly FaultImpact[]): string {
  const down = damages.filter((damage) => damage.takesDown && isAvoidable(damage));
  const named = (some: readonly FaultImpact[]): string[] => [...new Set(some.map(componentText))];
  const alone = named(down.filter(isSinglePointOfFailure));
  if (alone.length > 0)
    return `${alone.length === 1 ? 'single point of failure' : 'single points of failure'}: ${alone.join(', ')}`;
  const isTried = damages.some(isPair);
  const none = isTried ? 'no pair of failures takes the service down either' : 'pairs were not tested';
  const pairs = down.length === 0 ? none : `these pairs take the service down: ${named(down).join(', ')}`;
  return `no single point of failure; ${pairs}`;
}

/** Formats a scan for single points of failure for the terminal: the harmful faults and the conclusion. */
export function weakPointsText(damages: readonly FaultImpact[]): string {
  const told = damages.filter(isHarmful);
  const { head, rows } = weakCells(told);
  const quiet = damages.length - told.length;
  const rest = quiet === 0 ? '' : `\n\n${counted(quiet, 'other fault')} lost at most 1 % of the responses`;
  const table = told.length === 0 ? '' : `${textTable(head, rows, 4)}${rest}\n\n`;
  return `${table}${weakPointsConclusion(damages)}`;
}

/** Exports the results of the scan as CSV with one line for each fault. Durations are in µs. */
export const weakPointsCsv = (damages: readonly FaultImpact[]): string =>
  [
    csvLine(['part', 'blow', 'takes_down', 'answers_lost', 'answers_without', 'back_after_us', 'broke']),
    ...damages.map((damage) =>
      csvLine([
        componentText(damage),
        damage.kind,
        String(damage.takesDown),
        damage.lost,
        damage.of,
        damage.backAfter,
        damage.broke.join('; '),
      ]),
    ),
  ].join('');
