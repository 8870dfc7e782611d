/** A user changes only the resources that it has created. These functions reach the writes for which that is not enough. */
import { candidates } from '../openapi/links.ts';
import { isAccount } from '../openapi/names.ts';
import { idOf } from '../openapi/pool.ts';
import type { Task } from '../sessions/task.ts';
import type { Operation } from './operations.ts';
import type { Attempt } from './story.ts';
import type { Visitor } from './visitor.ts';

/** Returns the first user, or the creator of a resource in the path that the first user may not change. */
export function senderFor({ route, service }: Operation, first: Visitor, all: readonly Operation[]): Visitor {
  const own = all.filter((one) => one.service === service);
  const routes = own.map((one) => one.route);
  const lacking = route.slots.findLast(
    (slot) => first.pool && candidates(route, slot, first.pool, routes).length === 0,
  );
  const creation = own.find((one) => one.success && one.route.creates && lacking?.kinds.includes(one.route.kind));
  return creation?.success?.visitor ?? first;
}

/** During `task`, a user may change the resources of another's denied request, as an admin approves a customer's order. */
export function* borrowing<T>({ pool }: Visitor, denied: Attempt | undefined, task: Task<T>): Task<T> {
  const loans = (denied?.bindings ?? []).flatMap(({ entity }) => {
    const copy = pool?.all(entity.kind).find((one) => idOf(one) === idOf(entity));
    return entity.origin === 'created' && copy?.origin === 'seen' ? { entity, copy } : [];
  });
  for (const { copy } of loans) copy.origin = 'created';
  const result = yield* task;
  for (const { entity, copy } of loans) {
    copy.origin = 'seen';
    if (copy.gone === true) entity.gone = true;
  }
  return result;
}

/** A creation may return no id. A listed resource is the user's own if it has a unique word of that request. */
export function claimListed({ visitor, route }: Attempt, writes: readonly Attempt[]): void {
  if (isAccount(route.kind)) return;
  const words = writes
    .filter((one) => one.visitor === visitor && one.route.creates && one.route.collection === route.collection)
    .flatMap(({ samples }) => samples.filter((sample) => /[a-z]/.test(sample)));
  for (const entity of visitor.pool?.all(route.kind) ?? [])
    if (entity.origin === 'seen' && [...entity.fields.values()].some((value) => words.includes(String(value))))
      entity.origin = 'created';
}
