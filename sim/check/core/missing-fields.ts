/**
 * Finds the fields that a predicate reads, although no node's state ever has them. Such a check cannot fail.
 *
 * The predicate is evaluated once more on the final states. A field that it misses there is only a suspect, because it may have
 * existed earlier. It is cleared if the code of the node assigns it, like an error flag, or if it exists in a repeat of the run.
 */
import { hint } from '../../base/nearest.ts';
import { isObject } from '../../base/objects.ts';
import { asyncTraitsOf, showsNothing } from '../../world/event-loop.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { World } from '../../world/world.ts';
import type { RunView } from './check.ts';
import { watchedPredicates } from './constant-inputs.ts';
import { spyOnStates, type FieldRead } from './state-reads.ts';

type Predicate = (view: RunView) => unknown;

export interface MissingField {
  readonly check: string;
  readonly field: string;
  /** Names the field, and gives the remedy. */
  readonly message: string;
}

/** Returns the reads of fields by name. A name that some object has is in `found`. */
function fieldReads(view: RunView, predicate: Predicate): { found: Set<string>; missed: Map<string, FieldRead> } {
  const found = new Set<string>();
  const missed = new Map<string, FieldRead>();
  spyOnStates(view, predicate, {
    field(read) {
      if (read.field in read.holder) found.add(read.field);
      else if (!missed.has(read.field)) missed.set(read.field, read);
    },
  });
  return { found, missed };
}

/** The handlers of an actor are at most this deep in its specification. */
const HANDLER_DEPTH = 2;

function sourcesIn(value: unknown, depth: number): readonly string[] {
  if (typeof value === 'function') return [String(value)];
  return isObject(value) && depth > 0 ? Object.values(value).flatMap((one) => sourcesIn(one, depth - 1)) : [];
}

function isAssignedBy(node: Node, { holder, field }: FieldRead): boolean {
  const own = asyncTraitsOf(node)?.main ?? node.actor.spec;
  const classes = [holder.constructor, (node.state as object | undefined)?.constructor];
  const sources = [own, ...classes].flatMap((one) => sourcesIn(one, HANDLER_DEPTH));
  const assignment = new RegExp(`\\.${field}\\s*(\\+\\+|--|(\\?\\?|\\|\\||[-+])?=(?!=))`);
  const inRecovery = new RegExp(`[{,]\\s*${field}\\s*[:,}]`).test(String(node.actor.spec.recover));
  return inRecovery || [...sources, ...node.world.guards.fileCode].some((source) => assignment.test(source));
}

/** A key that the predicate has computed, or has in quotes, is an entry of a table. That may rightly be absent. */
function isNamedField(predicate: Predicate, { holder, field }: FieldRead): boolean {
  if (!/^[A-Za-z_]\w*$/.test(field)) return false;
  const source = String(predicate);
  if (new RegExp(`(?<![\\w$'"\`])${field}(?![\\w$'"\`])`).test(source)) return true;
  // The read is in a function that the predicate calls.
  const computesKey = /[\w$)\].]\[(?!\d+\])/.test(source);
  return !computesKey && field.length > 3 && !/\d/.test(field) && hint(field, Object.keys(holder)) !== '';
}

function messageOn(node: Node, { path, holder, field }: FieldRead): string {
  const read = `the check reads ${[node.id, ...path, field].join('.')}`;
  if (showsNothing(node)) return `${read}, but ${node.id} never calls node.show. Pass its state to that function`;
  const near = hint(field, Object.keys(holder));
  const remedy = 'Correct the name, or give the field a value from the start';
  return `${read}, but no state has the field \`${field}\` at any time${near === '' ? '.' : near} ${remedy}`;
}

/** Returns the suspects of the checks with these titles. Call it when the run has its verdicts. */
export function suspectFields(world: World, view: RunView, titles: readonly string[]): readonly MissingField[] {
  return [...watchedPredicates(world)].flatMap(([check, predicate]) => {
    if (!titles.includes(check) || predicate.length === 0) return [];
    const { found, missed } = fieldReads(view, predicate);
    return [...missed.values()].flatMap((read) => {
      const node = world.named(read.node);
      if (found.has(read.field) || node.guard === undefined) return [];
      if (!showsNothing(node) && (!isNamedField(predicate, read) || isAssignedBy(node, read))) return [];
      return { check, field: read.field, message: messageOn(node, read) };
    });
  });
}

/** Removes a suspect from the set as soon as its field exists in this world, which repeats the run. */
export function clearIfFound(world: World, viewOf: () => RunView | undefined, suspects: Set<MissingField>): void {
  world.guards.watchesInputs = true;
  world.observers.push({
    handled() {
      for (const suspect of suspects) {
        const predicate = watchedPredicates(world).get(suspect.check);
        const view = viewOf();
        if (predicate && view && fieldReads(view, predicate).found.has(suspect.field)) suspects.delete(suspect);
      }
    },
  });
}
