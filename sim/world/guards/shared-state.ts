/**
 * Separates the objects that `init` or `recover` returns more than once, as in `init: () => ({ ...INITIAL })`.
 *
 * Copying every state would break closures and `===`, so this is copy-on-write. It saves the contents of each object at
 * boot. If a shared object changes, its other holders and later incarnations get a copy of the saved contents. It is a mistake
 * if that is impossible. A later run gets the object itself. If it is still as the last run left it, those contents are restored.
 * Otherwise the caller has changed it, and it stays as it is.
 */
import { builtInTypeOf, factsOf } from '../../base/values/kinds.ts';
import { copyBuiltIn } from '../../base/values/built-in.ts';
import { isObject } from '../../base/objects.ts';
import { actorWarning, type ActorWarning } from './actor-warning.ts';
import { isEngineObject } from './engine-objects.ts';
import type { Node } from '../nodes/node.ts';
import { blankLike, contentsOf, hasContents, setContents, type Contents } from './object-contents.ts';
import { isInstance } from '../../base/values/kinds.ts';
import { isNodeRef } from './engine-objects.ts';

/** The number of objects of a state that are followed, the outermost first. */
const MAX_OBJECTS = 200;
/** Shared contents up to this length are compared after each event. Longer ones are compared at boot and at the end. */
const MAX_WATCHED = 128;

/** The number of objects that are compared to tell whether the caller has changed what a run left in an object. */
const MAX_LEFT = 8;

interface Change {
  readonly initial: Contents;
  /** The contents at the end of the run: those of the object, and of the first objects that the run has put into it. */
  readonly left: ReadonlyMap<object, Contents>;
}

/** The objects that earlier runs have changed. It only serves to undo their effects. */
const changedByRuns = new WeakMap<object, Change>();

interface Place {
  readonly value: object;
  readonly parent: Place | undefined;
  /** Whether a class instance other than the state itself is above it. */
  readonly isInternal: boolean;
}

interface Shared {
  readonly role: string;
  readonly path: string;
  /** The object and all that it contained at first. */
  readonly parts: readonly object[];
  readonly isWatched: boolean;
  readonly holders: Set<Node>;
  /** The node that has changed the object. It keeps the object even if the contents return to what they were. */
  keeper?: Node;
}

export class SharedState {
  private readonly saved = new Map<object, { readonly contents: Contents; readonly owner: Node }>();
  private readonly shared = new Map<object, Shared>();
  /** By node index, the shared objects to compare after its events. */
  private readonly watched: Set<Shared>[] = [];
  /** The objects that have changed, and that a node could not get a copy of. */
  private readonly uncopied = new Set<Shared>();

  /** Called with the state that `init` or `recover` has just returned. */
  adopt(node: Node): void {
    const known: Place[] = [];
    walk(node, (place) => {
      const { value } = place;
      if (this.saved.has(value)) {
        known.push(place);
        return [];
      }
      restore(value);
      const contents = contentsOf(value);
      this.saved.set(value, { contents, owner: node });
      return contents;
    });
    for (const place of known) this.share(place, node);
  }

  /** Called after a node has run. It keeps a shared object that it has changed. */
  handled(node: Node): void {
    const watched = this.watched[node.index];
    if (watched === undefined) return;
    for (const shared of watched) {
      if (!this.hasChanged(shared)) continue;
      for (const holder of shared.holders) {
        this.watched[holder.index]?.delete(shared);
        if (holder !== node) this.separate(shared, holder);
      }
      shared.holders.clear();
      shared.keeper = node;
    }
  }

  mistakes(): readonly ActorWarning[] {
    const large = [...this.shared.values()].filter((one) => one.holders.size > 1 && this.hasChanged(one));
    return [...this.uncopied, ...large].map(({ role, path }) => {
      const text = `${path} of ${role} is one object for several nodes, or survives a crash, and Orrery cannot copy it: create it inside init and recover`;
      return actorWarning('shared-state', `${role}: ${path}`, undefined, text);
    });
  }

  /** Returns whether an object was in a node's state at its boot. */
  has(value: object): boolean {
    return this.saved.has(value);
  }

  /** Called when the run has ended. */
  release(): void {
    for (const [value, { contents }] of this.saved)
      if (!hasContents(value, contents)) changedByRuns.set(value, { initial: contents, left: this.leftIn(value) });
  }

  private leftIn(changed: object): Change['left'] {
    const left = new Map([[changed, contentsOf(changed)]]);
    for (const contents of left.values()) {
      for (let i = 0; i < contents.length && left.size < MAX_LEFT; i++) {
        const item = contents[i];
        if (isObject(item) && !this.saved.has(item) && !left.has(item)) left.set(item, contentsOf(item));
      }
    }
    return left;
  }

  private share(place: Place, node: Node): void {
    let shared = this.shared.get(place.value);
    if (shared === undefined) {
      const parts = this.partsOf(place.value);
      const length = parts.reduce((sum, part) => sum + this.initial(part).length, 0);
      shared = { role: node.role, path: pathOf(place), parts, isWatched: length <= MAX_WATCHED, holders: new Set() };
      this.shared.set(place.value, shared);
      this.hold(shared, this.saved.get(place.value)?.owner as Node);
    }
    const isTaken = shared.keeper !== undefined && shared.keeper !== node;
    // Comparing a large object at every first boot would be quadratic, as for a list of all peers.
    if (isTaken || ((shared.isWatched || node.life > 0) && this.hasChanged(shared))) this.separate(shared, node);
    else this.hold(shared, node);
  }

  private hold(shared: Shared, node: Node): void {
    shared.holders.add(node);
    if (!shared.isWatched) return;
    (this.watched[node.index] ??= new Set()).add(shared);
    node.watched = true;
  }

  private initial(value: object): Contents {
    return this.saved.get(value)?.contents ?? [];
  }

  private partsOf(value: object): object[] {
    const parts = new Set([value]);
    for (const part of parts)
      for (const child of Array.from(this.initial(part)))
        if (isObject(child) && this.saved.has(child)) parts.add(child);
    return [...parts];
  }

  private hasChanged({ parts }: Shared): boolean {
    return parts.some((part) => !hasContents(part, this.initial(part)));
  }

  /** Replaces a shared object in a node's state with a copy of what it was at first. */
  private separate(shared: Shared, node: Node): void {
    if (!shared.parts.every(canCopy)) return void this.uncopied.add(shared);
    const copies = new Map<unknown, object>(shared.parts.map((part) => [part, blankLike(part)]));
    const replaced = (contents: Contents): Contents => Array.from(contents, (item) => copies.get(item) ?? item);
    for (const [part, copy] of copies) setContents(copy, replaced(this.initial(part as object)));
    node.state = copies.get(node.state) ?? node.state;
    walk(node, ({ value }) => {
      if (this.shared.has(value)) return [];
      const contents = replaced(contentsOf(value));
      if (!hasContents(value, contents)) setContents(value, contents);
      return contents;
    });
  }
}

/** Undoes what the last run did to an object, unless the caller has changed it since. */
function restore(value: object): void {
  const change = changedByRuns.get(value);
  if (change === undefined) return;
  changedByRuns.delete(value);
  if ([...change.left].every(([part, contents]) => hasContents(part, contents))) setContents(value, change.initial);
}

function canCopy(value: object): boolean {
  if (!isInstance(value) || copyBuiltIn(value) !== undefined) return true;
  return builtInTypeOf(value) === 'Object' && !factsOf(value).hasPrivateMembers;
}

/**
 * Visits the objects of a node's state. `visit` returns the contents to follow. An instance within an instance is skipped,
 * because libraries refer to their own globals and to the host.
 */
function walk(node: Node, visit: (place: Place) => Contents): void {
  const { state } = node;
  if (!isObject(state)) return;
  const places: Place[] = [{ value: state, parent: undefined, isInternal: false }];
  const seen = [state];
  for (const parent of places) {
    const contents = visit(parent);
    const isInternal = parent.isInternal || (parent.value !== state && isInstance(parent.value));
    for (let i = 0; i < contents.length && places.length < MAX_OBJECTS; i++) {
      const value = contents[i];
      if (!isObject(value) || isNodeRef(value, node.world.nodes) || seen.includes(value)) continue;
      if (isInstance(value) && (isInternal || isEngineObject(value, node))) continue;
      seen.push(value);
      places.push({ value, parent, isInternal });
    }
  }
}

function pathOf({ value, parent }: Place): string {
  if (parent === undefined) return 'state';
  if (builtInTypeOf(parent.value) !== 'Object') return `${pathOf(parent)}[]`;
  const contents = Array.from(contentsOf(parent.value));
  return `${pathOf(parent)}.${String(contents[contents.indexOf(value) - 1])}`;
}
