/** Describes the changes of an event as a diff, with one line for each field that matters. */
import { isSameData } from '../../sim/base/values/same-data.ts';
import type { StateChange, StatePath } from '../../sim/trace/state-changes.ts';
import { counted, grouped } from '../base/quantity.ts';
import { compactValue } from './compact-value.ts';
import { notableChanges, type Analysis } from './interest.ts';

/** The width of the values of one line, in characters. */
const WIDTH = 80;
const MAX_CHANGES = { custom: 4, library: 2 } as const;

export const pathText = (path: StatePath): string =>
  path.map((key, i) => (typeof key === 'number' || key === '' ? `[${key}]` : i === 0 ? key : `.${key}`)).join('') ||
  'state';

/** Formats a value of the node of `row`. It keeps the parts that the violation is about. */
export function valueText(
  { events, subjects }: Analysis,
  row: number,
  value: unknown,
  width: number,
  path: StatePath = [],
): string {
  return compactValue(events.shown(row, value, path), width, (part, field) => subjects.rankOf(part, field));
}

export function changeLines(analysis: Analysis, event: number): string[] {
  const { events } = analysis;
  const phases = events.rowsOf(event).flatMap((row) => (events.isRoleChange(row) ? events.label(row) : []));
  // The author of a custom actor knows all of its fields, so the less notable ones fill the remaining lines.
  const others =
    events.isCustom(event) && !events.isOnClient(event)
      ? events
          .changesOf(event)
          .toSorted((a, b) => Number(pathText(a.path) > pathText(b.path)) - Number(pathText(a.path) < pathText(b.path)))
      : [];
  const changes = [...new Set([...notableChanges(analysis, event), ...others])].filter(
    ({ after }) => !phases.includes(after as string),
  );
  const most = MAX_CHANGES[events.isCustom(event) ? 'custom' : 'library'];
  const lines = [...Map.groupBy(changes, ({ path }) => pathText(path)).keys()].flatMap((path, i) => {
    if (i > 2 * most) return path;
    const same = events.changesOf(event).filter((change) => pathText(change.path) === path);
    const text = changeText(analysis, event, same);
    return text === undefined ? [] : path + text;
  });
  // Without the count, the changes of a transfer would seem not to add up.
  return lines.length <= most + 1
    ? lines
    : [...lines.slice(0, most), `and ${counted(lines.length - most, 'more change')}`];
}

/** Returns what follows the name of a field, or undefined if its changes cancel out. */
function changeText(analysis: Analysis, event: number, changes: readonly StateChange[]): string | undefined {
  const first = changes[0] as StateChange;
  const last = changes.at(-1) as StateChange;
  const text = (value: unknown, width = WIDTH): string => valueText(analysis, event, value, width, first.path);
  if (!first.isItem) {
    if (Object.is(first.before, last.after)) return undefined;
    if (first.before === undefined) return ` = ${text(last.after)}`;
    if (last.after === undefined) return ` is deleted (was ${text(first.before, WIDTH * 0.75)})`;
    const sides = [first.before, last.after].map((value) => text(value, WIDTH / 2));
    const isRounded = sides[0] === sides[1] && typeof last.after === 'number';
    return `: ${(isRounded ? [first.before, last.after] : sides).join(' → ')}`;
  }
  const removed = changes.filter(({ after }) => after === undefined).map(({ before }) => before);
  const added = changes.filter(({ after }) => after !== undefined).map(({ after }) => after);
  const hasSubject = (item: unknown): number =>
    Math.sign(analysis.subjects.inChange({ ...first, path: [], before: item, after: undefined }));
  const without = (items: readonly unknown[], others: readonly unknown[]): unknown[] =>
    items
      .filter((item) => !others.some((other) => isSameData(item, other)))
      .sort((a, b) => hasSubject(b) - hasSubject(a));
  const sides = Object.entries({ loses: without(removed, added), gains: without(added, removed) }).filter(
    ([, items]) => items.length > 0,
  );
  if (sides.length === 0) return undefined;
  const lists = [first.list?.[0], last.list?.[1]];
  const whole = lists.every(Array.isArray) ? `: ${lists.map((list) => text(list, Infinity)).join(' → ')}` : undefined;
  if (whole !== undefined && whole.length <= WIDTH) return whole;
  const parts = sides.map(([verb, items]) => {
    let width = 0;
    const shown = items
      .slice(0, WIDTH)
      .map((item) => text(item, WIDTH * 0.7))
      .filter(({ length }, i) => (width += length + 2) <= WIDTH / sides.length || i === 0);
    return `${verb} ${shown.join(', ')}${shown.length < items.length ? ` and ${grouped(items.length - shown.length)} more` : ''}`;
  });
  const lengths = lists.flatMap((list) =>
    list === undefined ? [] : grouped(typeof list === 'number' ? list : list.length),
  );
  return ` ${parts.join('; ')}${lengths.length === 2 ? ` (length ${lengths.join(' → ')})` : ''}`;
}

/** Names a number that a node keeps as it takes a role, although most others that take this role change it. */
export function keptLines({ events, relevance, frequencies }: Analysis, event: number): string[] {
  if (!events.isCustom(event) || !events.changesRole(event)) return [];
  const isCounter = ({ path, after, isItem }: StateChange): boolean =>
    !isItem && path.length === 1 && typeof after === 'number';
  const countersOf = (one: number): unknown[] =>
    events.changesOf(one).flatMap((change) => (isCounter(change) ? change.path : []));
  const roleOf = (one: number): string =>
    events.label(events.rowsOf(one).findLast((row) => events.isRoleChange(row)) ?? 0);
  const alike = frequencies.eventsOfType(event).filter((other) => other !== event && roleOf(other) === roleOf(event));
  const changed = alike.flatMap(countersOf);
  const field = changed.find(
    (one) => !countersOf(event).includes(one) && 2 * changed.filter((other) => other === one).length >= alike.length,
  );
  const isField = (change: StateChange): boolean => change.path[0] === field;
  const kept = events.changesOf(relevance.writers.lastWhere(events.node(event), event, isField)).findLast(isField);
  return kept !== undefined && isCounter(kept) ? [`${pathText(kept.path)} stays ${kept.after}`] : [];
}
