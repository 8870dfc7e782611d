/**
 * Finds the checks that read only fields of custom actors that never changed, and so could not have failed.
 *
 * A predicate may keep state of its own, so it gets no extra call and no proxy until the run has its verdicts. It is then
 * evaluated on copies of the constant fields. A predicate that reads anything else from its view is not reported.
 */
import { isObject } from '../../base/objects.ts';
import { truncate } from '../../base/text.ts';
import type { ConstantCheck } from '../../base/diagnostics/vacuity.ts';
import type { NodeRef } from '../../world/actors/actor.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { Observer } from '../../world/observer.ts';
import type { World } from '../../world/world.ts';
import type { RunView } from './check.ts';
import { ConstantFields } from './constant-fields.ts';

type Predicate = (view: RunView) => unknown;

/** A node at the end of a run. It does not refer to the world, which a result must not keep alive. */
interface EndedNode extends Pick<Node, 'id' | 'role' | 'zone' | 'region' | 'state'> {
  readonly fields: ConstantFields | undefined;
}

interface Read {
  readonly node: EndedNode;
  readonly field: string;
  readonly value: unknown;
}

/** Ends a predicate that loops on an altered value. */
const MAX_READS = 10_000;
/** The work grows with the square of the number of nodes. */
const MAX_NODES = 64;
const MAX_TEXT = 100;
const NOT_CONSTANT = new Error('the check reads a value that may have changed');

class InputWatcher implements Observer {
  readonly predicates = new Map<string, Predicate>();
  /** By node index. */
  readonly fields: (ConstantFields | undefined)[] = [];

  handled({ guard, status, index, state }: Node): void {
    if (guard === undefined || (status !== 'up' && status !== 'paused')) return;
    (this.fields[index] ??= new ConstantFields(state)).compare(state);
  }
}

/** Returns the reads of a predicate, or none if its result may mean something. */
function constantReads(nodes: readonly EndedNode[], predicate: Predicate): readonly Read[] {
  const byName = new Map<string, Read>();
  const note = (read: Read): unknown => {
    byName.set(`${read.node.id}.${read.field}`, read);
    return read.value;
  };
  if (!holds(nodes, predicate, note)) return [];
  const reads = [...byName.values()];
  // A constant may be a setting, or a value that the system rightly keeps through every fault.
  if (reads.length === 0 || reads.some(({ value }) => !isEmpty(value))) return [];
  // A correct system never sets an error flag, as in `!state.corrupt`. Setting it fails the check, on one node and on all.
  const hasErrorFlag = reads.some(({ node, field, value }) =>
    alternatives(value, predicate).some(
      (other) =>
        !holds(nodes, predicate, (one) => (one.field === field && one.node === node ? other : one.value)) &&
        !holds(nodes, predicate, (one) => (one.field === field ? other : one.value)),
    ),
  );
  // A predicate may store what it reads for a test, so its last call has the real values.
  holds(nodes, predicate, ({ value }) => value);
  return hasErrorFlag ? [] : reads;
}

/** Returns whether a predicate reads only constant fields, and holds if they have the values from `valueOf`. */
function holds(ended: readonly EndedNode[], predicate: Predicate, valueOf: (read: Read) => unknown): boolean {
  let left = MAX_READS;
  let isOver = false;
  const stop = (): never => {
    left = -1;
    throw NOT_CONSTANT;
  };
  // A proxy that the predicate has stored becomes transparent after the call.
  const proxy = (target: object, get = (key: string): unknown => Reflect.get(target, key) ?? stop()): object =>
    new Proxy(target, {
      get: (_, key) => (isOver ? Reflect.get(target, key) : typeof key === 'string' && --left >= 0 ? get(key) : stop()),
      has: (_, key) => (isOver ? key in target : stop()),
      ownKeys: () => (isOver ? Reflect.ownKeys(target) : stop()),
      getOwnPropertyDescriptor: (_, key) => (isOver ? Reflect.getOwnPropertyDescriptor(target, key) : stop()),
    });
  const nodes = ended.map((node) => {
    const { fields, state, ...labels } = node;
    const read = (field: string): unknown =>
      fields?.changed.has(field) === false ? valueOf({ node, field, value: fields.get(field) }) : stop();
    return proxy({ ...labels, state: fields?.isVisible ? proxy({ ...(state as object) }, read) : undefined });
  });
  const node = (ref: NodeRef | string): { readonly state?: unknown } =>
    nodes[ended.findIndex(({ id }) => id === (typeof ref === 'string' ? ref : ref.id))] ?? stop();
  try {
    const answer = predicate(proxy({ nodes, node, state: (ref: NodeRef | string) => node(ref).state }) as RunView);
    return left >= 0 && (answer === true || (Array.isArray(answer) && answer.length === 0));
  } catch {
    return false;
  } finally {
    isOver = true;
  }
}

const isEmpty = (value: unknown): boolean => (isObject(value) ? Object.values(value).every(isEmpty) : !value);

/** Returns the values that one small change could give a field. Some come from the predicate, as in `mode !== 'broken'` or `errors < 3`. */
function alternatives(value: unknown, predicate: Predicate): readonly unknown[] {
  if (typeof value === 'boolean') return [!value];
  if (typeof value === 'number')
    return [value + 1, ...(String(predicate).match(/\b\d+\b/g) ?? []).map((limit) => Number(limit) + 1)];
  if (!isObject(value)) return [true, 1, '?', ...(String(predicate).match(/(?<=['"])[\w -]+(?=['"])/g) ?? [])];
  if (value instanceof Map) return [new Map([['?', 1]])];
  if (value instanceof Set) return [new Set([1])];
  if (Array.isArray(value)) return alternatives(value[0], predicate).map((item) => [...value, item]);
  return [...Object.entries(value), ['?', undefined] as const].flatMap(([key, one]) =>
    alternatives(one, predicate).map((other) => ({ ...value, [key]: other })),
  );
}

const watcherOf = ({ observers }: World): InputWatcher | undefined =>
  observers.find((one) => one instanceof InputWatcher);

/** Returns the predicates that `watchInputs` has received, by the titles of their checks. */
export const watchedPredicates = (world: World): ReadonlyMap<string, Predicate> =>
  watcherOf(world)?.predicates ?? new Map();

/** Call it when a check begins. Worlds with programs are left out, because their checks also read services through handles. */
export function watchInputs(view: RunView, check: string, predicate: Predicate): void {
  const custom = (view.nodes as readonly Node[]).filter(({ guard }) => guard !== undefined);
  const world = custom[0]?.world;
  if (world === undefined || !world.guards.watchesInputs || world.nodes.length > MAX_NODES) return;
  if (world.nodes.some(({ actor }) => actor.spec.process !== undefined)) return;
  if (watcherOf(world) === undefined) world.observers.push(new InputWatcher());
  for (const node of custom) node.watched = true;
  watcherOf(world)?.predicates.set(check, predicate);
}

const readText = ({ node, field, value }: Read): string =>
  `${node.id}.${field}${isObject(value) ? '' : ` = ${typeof value === 'string' ? JSON.stringify(value) : String(value)}`}`;

/** Call it when the run has ended. Only the returned function calls predicates. */
export function constantCheckFinder(world: World): () => readonly ConstantCheck[] {
  const watcher = watcherOf(world);
  if (watcher === undefined) return () => [];
  for (const node of world.nodes) watcher.handled(node);
  const nodes = world.nodes.map(({ id, role, zone, region, state, index }): EndedNode => {
    const fields = watcher.fields[index];
    return { id, role, zone, region, fields, state: fields?.isVisible ? state : undefined };
  });
  return () =>
    [...watcher.predicates].flatMap(([check, predicate]) => {
      const inputs = constantReads(nodes, predicate).map(readText).join(', ');
      return inputs === '' ? [] : { check, inputs: truncate(inputs, MAX_TEXT, MAX_TEXT) };
    });
}
