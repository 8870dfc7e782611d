/** Formats the node states at the selected event. */
import { causalPast, type CausalColumns } from '../../../explain/facts/causal-past.ts';
import { NodeTerms } from '../../../explain/facts/node-terms.ts';
import { canonicalJson } from '../../../sim/base/values/json.ts';
import { pathKey } from '../../../sim/base/values/path-key.ts';
import { abbreviate, isObjectLiteral } from '../../base/abbreviate.ts';
import type { StateHistory, StateTrace } from '../../views/state-history.ts';
import type { EngineRequest, EngineResponse, NodeState, PlainValue, StateChange, StateField } from './messages.ts';

export interface Cursor {
  readonly row: number;
  /** The last row of the event, if that is not `row`. The states are those after it. */
  readonly lastRow?: number;
  /** A field counts as changed if it differs from its value at this row. */
  readonly since: number;
  readonly nodes: readonly string[];
}

export function statesAt(
  history: StateHistory,
  trace: StateTrace,
  { row, lastRow = row, since, nodes }: Cursor,
): EngineResponse<'states'> {
  const changedBy = lastRow > row || history.changes(row).length > 0 ? row : eventOf(trace, row);
  const states = nodes.map((node): NodeState => {
    const index = trace.nodes.indexOf(node);
    const at = (one: number): unknown => history.at(index, one);
    const fields = fieldsOf(at(lastRow), at(since), at(changedBy - 1), new NodeTerms(node, trace.wordings?.[index]));
    const isModel = trace.customNodes?.includes(node) === false;
    return { node, changedBy: history.lastChange(index, lastRow), isModel, fields };
  });
  return { states, changes: changesAt(history, trace, changedBy, lastRow > row ? lastRow : changedBy), changedBy };
}

/** Patches can undo each other if they are from several rows or replace the whole state, so such states are compared. */
function changesAt(history: StateHistory, trace: StateTrace, first: number, last = first): StateChange[] {
  const node = trace.node[first - 1] as number;
  const rows = history.changingRows(node, first, last);
  const changes = rows.flatMap((row) => history.changes(row));
  if (rows.length <= 1 && changes.every(({ path }) => path.length > 0))
    return changes.flatMap(({ path, before, after }) => differences(path, before, after));
  const before = history.at(node, first - 1) ?? {};
  const after = history.at(node, last);
  if (!isObjectLiteral(before) || !isObjectLiteral(after)) return differences([], before, after);
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((key) =>
    differences([key], before[key], after[key]),
  );
}

const EVENTS_PER_PAGE = 200;

export function pastChanges(
  history: StateHistory,
  trace: StateTrace & CausalColumns,
  { ends, before }: Pick<EngineRequest<'past'>, 'ends' | 'before'>,
): EngineResponse<'past'> {
  const past = causalPast(trace, ends);
  const rows = Object.keys(trace.patches)
    .map(Number)
    .filter((row) => row < before && past[row] === 1);
  const events = rows.slice(-EVENTS_PER_PAGE).map((row) => ({ row, changes: changesAt(history, trace, row) }));
  return { events, earlier: rows.length - events.length };
}

/** A value of up to this many characters is shown whole. */
const LONGEST = 1_000;
/** The most differences within a value that are shown one by one. */
const MAX_PARTS = 12;

function valueText(value: unknown): string {
  if (value === undefined) return abbreviate(value);
  try {
    const text = canonicalJson(value);
    if (text.length <= LONGEST) return text;
  } catch {
    // `abbreviate` also accepts a value that is not plain data.
  }
  return abbreviate(value);
}

/** Splits the replacement of a long value into the parts that differ, because abbreviation could hide them. */
function differences(path: readonly (string | number)[], before: unknown, after: unknown): StateChange[] {
  if (isEqual(before, after)) return [];
  const whole = { path: pathText(path), keys: path, before: abbreviate(before), after: valueText(after) };
  const old = partsOf(before);
  const now = partsOf(after);
  const isLong = (abbreviate(before) + abbreviate(after)).includes('…');
  if (!isLong || old.size === 0 || now.size === 0) return [whole];
  const keys = [...new Set([...old.keys(), ...now.keys()])].filter((key) => !isEqual(old.get(key), now.get(key)));
  return keys.length > MAX_PARTS && path.length > 0
    ? [whole]
    : keys.flatMap((key) => differences([...path, key], old.get(key), now.get(key)));
}

function partsOf(value: unknown): ReadonlyMap<string | number, unknown> {
  if (Array.isArray(value) || value instanceof Map) return new Map(value.entries());
  return new Map(isObjectLiteral(value) ? Object.entries(value) : []);
}

/**
 * Returns the row of the event whose handler produced this send, note or phase change. For other rows, returns the row
 * itself.
 */
function eventOf({ cause, node, at }: StateTrace, row: number): number {
  const earlier = cause[row - 1] ?? 0;
  const same = earlier > 0 && node[earlier - 1] === node[row - 1] && at[earlier - 1] === at[row - 1];
  return same ? earlier : row;
}

/** Returns the history of a primitive field, without consecutive duplicates. */
export function trackOf(
  history: StateHistory,
  trace: StateTrace,
  node: string,
  field: string,
): EngineResponse<'track'> {
  const points: [number, PlainValue][] = [];
  for (const [row, value] of history.settings(trace.nodes.indexOf(node), field)) {
    const now = isPlain(value) ? value : null;
    if (now !== points.at(-1)?.[1]) points.push([row === 0 ? trace.from : (trace.at[row - 1] as number), now]);
  }
  // Drop the empty state that a node has just before it boots.
  return { points: points[1]?.[0] === points[0]?.[0] ? points.slice(1) : points };
}

const isPlain = (value: unknown): value is PlainValue =>
  value === null || ['number', 'string', 'boolean'].includes(typeof value);

/** A sort key that puts primitive values first, because they fit on one line. */
const isWhole = ([, value]: readonly [string, unknown]): number => Number(typeof value === 'object' && value !== null);

function fieldsOf(state: unknown, earlier: unknown, beforeEvent: unknown, terms: NodeTerms): StateField[] {
  const now = entriesOf(state).toSorted((a, b) => isWhole(a) - isWhole(b));
  const then = new Map(entriesOf(earlier));
  const previous = new Map(entriesOf(beforeEvent));
  return now.map(([name, value]) => {
    const changed = !then.has(name) || !isEqual(then.get(name), value);
    const isWritten = !isEqual(previous.get(name), value);
    const path = value === state ? [] : [name];
    const isTime = typeof value === 'number' && terms.shown(value, path) !== value;
    const text = valueText(value);
    const parts = shortParts(value, text);
    return { name, path, text, ...(parts && { parts }), isTime, changed, isWritten, plain: isPlain(value) };
  });
}

/** Splits an array, an object or a Map whose text is not abbreviated, so that each item can lead to its own write. */
function shortParts(value: unknown, text: string): StateField['parts'] {
  const items = [...partsOf(value)];
  if (items.length === 0 || items.length > LONGEST) return undefined;
  if (value instanceof Map) {
    const entries = items.map(([key, item]) => [pathKey(key), `${valueText(key)} => ${valueText(item)}`] as const);
    return entries.join().length <= LONGEST ? entries : undefined;
  }
  const isList = Array.isArray(value);
  const ordered = isList ? items : items.filter(([, item]) => item !== undefined).sort(([a], [b]) => (a < b ? -1 : 1));
  const parts = ordered.map(
    ([key, item]) => [key, (isList ? '' : `${JSON.stringify(key)}:`) + valueText(item)] as const,
  );
  return parts.map(([, part]) => part).join() === text.slice(1, -1) ? parts : undefined;
}

function entriesOf(state: unknown): [string, unknown][] {
  if (state === undefined) return [];
  if (
    typeof state !== 'object' ||
    state === null ||
    Array.isArray(state) ||
    state instanceof Map ||
    state instanceof Set
  )
    return [['state', state]];
  return Object.entries(state).filter(([, value]) => value !== undefined);
}

/** Compares deeply. States share unchanged objects, so identical references need no further comparison. */
function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, i) => isEqual(item, b[i]));
  if (isObjectLiteral(a) && isObjectLiteral(b)) {
    const keys = Object.keys(a);
    return keys.length === Object.keys(b).length && keys.every((key) => isEqual(a[key], b[key]));
  }
  return canonicalJson(a) === canonicalJson(b);
}

/** Formats a path, such as `log[12].term`. An empty path is the whole state. */
const pathText = (path: readonly (string | number)[]): string =>
  path.length === 0
    ? 'the whole state'
    : path.map((step, i) => (typeof step === 'number' ? `[${step}]` : i === 0 ? step : `.${step}`)).join('');
