/** Formats the results of a scan for single points of failure, for the terminal and as table cells. */
import type { RunNotes } from '../../sim/experiment/run-notes.ts';
import type { FaultImpact } from '../../sim/experiment/weak-points.ts';
import { className, covers, isWhole } from '../../sim/history/request-classes.ts';
import type { ClassService } from '../../sim/run/outage.ts';
import { csvLine } from '../base/csv.ts';
import { counted, length } from '../../explain/base/quantity.ts';
import type { ReportStatus } from '../model/report.ts';
import { paragraph, wrappedTable } from './text-table.ts';

/**
 * Returns false for faults that no design can survive: losing the network, all disks or all instances of a component.
 * For these, only the recovery matters.
 */
export const isAvoidable = ({ shared }: FaultImpact): boolean =>
  !['role', 'service', 'network', 'disks'].includes(shared?.is ?? '');

const isPair = ({ nodes, shared }: FaultImpact): boolean => nodes.length > 1 && shared === undefined;

/** Returns true if the failure of one component, location or named dependency is enough to take the service down. */
export const isSinglePointOfFailure = (damage: FaultImpact): boolean =>
  damage.takesDown && isAvoidable(damage) && !isPair(damage);

const losesDataAlone = (damage: FaultImpact): boolean =>
  damage.dataLoss !== undefined && isAvoidable(damage) && !isPair(damage);

/** Returns true if one failure takes the service down or loses acknowledged data. */
export const isWeakPoint = (damage: FaultImpact): boolean => isSinglePointOfFailure(damage) || losesDataAlone(damage);

export function componentText({ shared, nodes }: FaultImpact): string {
  if (shared === undefined) return nodes.join(' + ');
  if (!('name' in shared)) return `the ${shared.is}`;
  return shared.is === 'named' ? shared.name : `${shared.is === 'role' ? 'every' : shared.is} ${shared.name}`;
}

export const lostText = ({ lost, of }: FaultImpact): string => shareText(lost / Math.max(1, of));

/** Returns a text such as `12 writes of db`, or '' if no data was lost. */
export function dataLossText({ dataLoss }: FaultImpact): string {
  if (dataLoss === undefined) return '';
  const { count, unit, component } = dataLoss;
  return counted(count, unit.replace(/s$/, '')) + (component === undefined ? '' : ` of ${component}`);
}

export const recoveryText = ({ backAfter }: FaultImpact): string =>
  typeof backAfter === 'string' ? backAfter : backAfter === 0 ? 'immediate' : length(backAfter);

const shareText = (share: number): string =>
  share === 0 ? '0 %' : share < 0.001 ? '< 0.1 %' : `${(share * 100).toFixed(1)} %`;

export const outageText = ({ longestOutage }: FaultImpact): string =>
  longestOutage === undefined ? 'unknown' : longestOutage === 0 ? 'none' : length(longestOutage);

const isSuspect = ({ level, failed }: ClassService): boolean => level === 'undecided' && failed > 0;

/** Returns true if the fault may be a single point of failure for requests that are too rare to tell. */
const isUndecided = (damage: FaultImpact): boolean =>
  isAvoidable(damage) && !isPair(damage) && damage.service?.some(isSuspect) === true;

/** Returns true if the fault lowered the service level, violated a check, or lost data or more than 1 % of the responses. */
export const isHarmful = ({ lost, of, takesDown, broke, dataLoss, service = [] }: FaultImpact): boolean =>
  takesDown ||
  dataLoss !== undefined ||
  broke.length > 0 ||
  lost > of / 100 ||
  service.some((one) => one.level === 'degraded' || isSuspect(one));

const MAX_NAMED = 3;

const contains = (outer: ClassService, inner: ClassService): boolean =>
  outer !== inner && outer.client === inner.client && covers(outer, inner);

/** Lists the widest of `some` classes. It returns '' if they are all the requests of `all`. */
function classesText(some: readonly ClassService[], all: readonly ClassService[]): string {
  const groups = all.filter(isWhole);
  if (groups.every((group) => some.includes(group))) return '';
  const names = some
    .filter((one) => !some.some((other) => contains(other, one)))
    .map((one) => (groups.length === 1 ? className(one) : `${one.client} ${className(one)}`.trim()));
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return ` for ${names.slice(0, MAX_NAMED).join(', ')}${more}`;
}

/** Returns a text such as `up`, `DOWN` or `DOWN for writes; degraded for reads`. */
export function serviceText({ takesDown, downFor, service }: FaultImpact): string {
  if (service === undefined)
    return takesDown ? `DOWN${downFor === undefined ? '' : ` for ${downFor.join(', ')}`}` : 'up';
  const down = service.filter(({ level }) => level === 'down');
  // An endpoint is degraded by a shard that is down, although neither class contains the other.
  const explains = (part: ClassService, one: ClassService): boolean =>
    contains(part, one) || contains(one, part) || (part.shard !== undefined && part.client === one.client);
  const others = service.filter((one) => !down.some((part) => explains(part, one)));
  // A class is not named for the failures of a part, if another part is healthy.
  const isMixed = (one: ClassService): boolean =>
    service.some((part) => contains(one, part) && part.level === 'degraded') &&
    service.some((part) => contains(one, part) && part.level === 'up' && part.failed === 0);
  const degraded = others.filter((one) => one.level === 'degraded' && !isMixed(one));
  const texts = Object.entries({ DOWN: down, degraded, undecided: takesDown ? [] : service.filter(isSuspect) })
    .filter(([, some]) => some.length > 0)
    .map(([level, some]) => level + classesText(some, service));
  return texts.join('; ') || 'up';
}

/** The scan's `kill` is a power loss, which designs and scenarios call a crash. */
function faultName({ kind, shared }: FaultImpact): string {
  if (kind !== 'kill') return kind;
  return shared?.is === 'disks' ? 'fail' : 'crash';
}

const COLUMNS: Readonly<Record<string, (damage: FaultImpact) => string>> = {
  fault: faultName,
  service: serviceText,
  'data lost': dataLossText,
  violated: ({ broke }) => broke.join(', '),
  'responses lost': lostText,
  outage: outageText,
  recovery: recoveryText,
};
/** The last columns are numbers. */
const NUMBER_COLUMNS = 3;

/** Returns a table without its empty columns, or '' if there is no fault. */
function faultTable(title: string, damages: readonly FaultImpact[]): string {
  if (damages.length === 0) return '';
  const columns = Object.entries({ [title]: componentText, ...COLUMNS }).filter(([, text]) =>
    damages.some((damage) => text(damage) !== ''),
  );
  const rows = damages.map((damage) => columns.map(([, text]) => text(damage)));
  return wrappedTable(
    columns.map(([head]) => head),
    rows,
    columns.length - NUMBER_COLUMNS,
  );
}

/** Puts `db-2` before `db-10`. */
const sortKey = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(9, '0'));

const named = (some: readonly FaultImpact[]): string[] =>
  [...new Set(some.map(componentText))].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));

/** Returns the conclusion of the scan in one sentence. */
export function weakPointsConclusion(damages: readonly FaultImpact[]): string {
  const losing = named(damages.filter(losesDataAlone));
  if (losing.length === 0) return serviceConclusion(damages);
  const loss = `acknowledged data is lost if ${losing.join(' or ')} fails`;
  const isDown = damages.some((damage) => isSinglePointOfFailure(damage) || isUndecided(damage));
  return isDown ? `${serviceConclusion(damages)}; ${loss}` : `${loss}; no single failure takes the service down`;
}

function serviceConclusion(damages: readonly FaultImpact[]): string {
  const down = damages.filter((damage) => damage.takesDown && isAvoidable(damage));
  const alone = named(down.filter(isSinglePointOfFailure));
  if (alone.length > 0)
    return `${alone.length === 1 ? 'single point of failure' : 'single points of failure'}: ${alone.join(', ')}`;
  const undecided = named(damages.filter(isUndecided));
  if (undecided.length > 0)
    return `undecided: rare requests fail without ${undecided.join(', ')}, but too few to show an outage; raise their rate or lengthen the run`;
  const isAbsent = ({ level }: ClassService): boolean => level === 'undecided';
  const { service = [] } =
    damages.find((one) => !one.takesDown && !isPair(one) && isAvoidable(one) && one.service?.some(isAbsent)) ?? {};
  const untested =
    service.length === 0
      ? ''
      : `; no request was sent during the faults${classesText(service.filter(isAbsent), service)}`;
  const isTried = damages.some(isPair);
  const none = isTried ? 'no pair of failures takes the service down either' : 'pairs were not tested';
  const pairs = down.length === 0 ? none : `these pairs take the service down: ${named(down).join(', ')}`;
  return `no single point of failure; ${pairs}${untested}`;
}

/** Returns the notes of the runs with one avoidable failure. */
export const singleFailures = (damages: readonly FaultImpact[]): readonly (RunNotes & { readonly label: string })[] =>
  damages
    .filter((damage) => (isAvoidable(damage) || damage.shared?.is === 'service') && !isPair(damage))
    .map((one) => ({
      label: `with the fault "${faultName(one)} ${componentText(one)}"`,
      warnings: one.warnings ?? [],
      unmet: one.unmet?.filter(({ check }) => one.broke.includes(check)) ?? [],
    }));

/** A loss that violates no check is intended or accepted, and does not fail the scan. */
export function weakPointsStatus(damages: readonly FaultImpact[]): ReportStatus {
  const isUnintended = (one: FaultImpact): boolean => losesDataAlone(one) && one.unmet !== undefined;
  if (damages.some((one) => isSinglePointOfFailure(one) || isUnintended(one))) return 'failed';
  return damages.some(isUndecided) ? 'undecided' : 'passed';
}

/** Returns the kinds of harm that a fault does, without their amounts. */
const harmsOf = (damage: FaultImpact): readonly string[] =>
  [
    serviceText(damage) !== 'up' && serviceText(damage),
    damage.dataLoss !== undefined && 'data loss',
    damage.backAfter === 'never' && 'no recovery',
    ...damage.broke,
  ].filter((harm) => harm !== false);

/** A pair is worse than a part if it does another kind of harm, or loses more data or a further 1 % of the responses. */
const isWorseThanParts = (pair: FaultImpact, singles: readonly FaultImpact[]): boolean =>
  singles
    .filter(({ kind, nodes }) => kind === pair.kind && nodes.every((node) => pair.nodes.includes(node)))
    .every(
      (part) =>
        harmsOf(pair).some((harm) => !harmsOf(part).includes(harm)) ||
        (pair.dataLoss?.count ?? 0) > (part.dataLoss?.count ?? 0) ||
        pair.lost > part.lost + pair.of / 100,
    );

/** Keeps every harmful fault of one component. A pair or an unavoidable failure gets a further row only for another kind of harm. */
function withoutRepetition(all: readonly FaultImpact[]): readonly FaultImpact[] {
  const singles = all.filter((one) => one.shared === undefined && !isPair(one));
  const kept: FaultImpact[] = [];
  for (const damage of all.filter(isHarmful)) {
    const isRepeated = kept.some(
      (one) =>
        componentText(one) === componentText(damage) && harmsOf(damage).every((harm) => harmsOf(one).includes(harm)),
    );
    if (isPair(damage) ? !isRepeated && isWorseThanParts(damage, singles) : isAvoidable(damage) || !isRepeated)
      kept.push(damage);
  }
  return kept;
}

/** Formats a scan for single points of failure for the terminal: the conclusion, then the harmful faults. */
export function weakPointsText(damages: readonly FaultImpact[]): string {
  const reported = withoutRepetition(damages);
  const omitted = damages.length - reported.length;
  const pairs = faultTable('pair', reported.filter(isPair));
  const unavoidable = faultTable(
    'dependency',
    reported.filter((damage) => !isAvoidable(damage)),
  );
  return [
    paragraph(weakPointsConclusion(damages)),
    faultTable(
      'component',
      reported.filter((damage) => isAvoidable(damage) && !isPair(damage)),
    ),
    pairs && `Pairs that are worse than each of their parts:\n${pairs}`,
    unavoidable &&
      `Faults of the whole network, of all disks, of a managed service or of every instance do not count:\n${unavoidable}`,
    omitted > 0 && reported.length > 0
      ? `${counted(omitted, 'other fault')} did little harm, or the same kind as above; --reporter csv lists all`
      : '',
  ]
    .filter((block) => block !== '')
    .join('\n\n');
}

/** Exports the results of the scan as CSV with one line for each fault. Durations are in µs. */
export const weakPointsCsv = (damages: readonly FaultImpact[]): string =>
  [
    csvLine(['part', 'blow', 'takes_down', 'answers_lost', 'answers_without', 'back_after_us', 'broke', 'data_lost']),
    ...damages.map((damage) =>
      csvLine([
        componentText(damage),
        damage.kind,
        String(damage.takesDown),
        damage.lost,
        damage.of,
        damage.backAfter,
        damage.broke.join('; '),
        damage.dataLoss?.count ?? 0,
      ]),
    ),
  ].join('');
