/** The ids of the built-in checks whose id differs from their title. Stored repros, search files and expectations depend on them. */
import type { Check } from './check.ts';

const ID_BY_TITLE: ReadonlyMap<string, string> = new Map([
  ['goodput recovers', 'goodput returns'],
  ['latency SLO', 'requests are answered in time'],
  ['no request is lost while a replica is available', 'no request is lost while somebody could serve it'],
  ['the last acknowledged write is kept', 'the last acknowledged write is there'],
  ['sagas complete or are fully compensated', 'sagas are done or undone, whole and once'],
  ['all nodes reach the same decision', 'all decide the same'],
  ['a prepared participant does not abort unilaterally', 'who voted yes does not abort by itself'],
  ['no participant blocks indefinitely', 'nobody waits for ever'],
  ['the cache stays within its capacity', 'the cache keeps its capacity'],
  ['one load per key at a time', 'one loader a key'],
  ['invalidated versions are not cached again', 'what was invalidated does not come back'],
  ['cache staleness is bounded', 'nothing stale is served for long'],
  ['one owner per partition and generation', 'one owner a partition and generation'],
  ['leases do not overlap', 'nothing is granted twice at a time'],
  ['one value per ballot', 'one value a ballot'],
  ['one value is chosen per slot', 'one value is chosen a slot'],
  ['one owner per shard and epoch', 'one owner a shard and epoch'],
  ['only the keys of a joining or leaving member move', 'only keys of who comes or goes move'],
  ['one primary per epoch', 'one primary an epoch'],
  ['a new primary has every acknowledged entry', 'a new primary has all that was acknowledged'],
  ['no replica in the chain is ahead of its predecessor', 'nobody in the chain has what its predecessor has not'],
  ['one vote per term', 'one vote a term'],
  ['leaders commit only entries of their own term', 'leaders count copies of their own term only'],
  ['no request below the limit is rejected', 'nothing below the limit is refused'],
  ['only a member raises its own incarnation', 'incarnations only grow, by their owners'],
  ['membership updates follow the precedence rules', 'opinions give way to higher precedence only'],
  [
    'a dead member rejoins only with a higher incarnation',
    'nobody comes back from the dead without a higher incarnation',
  ],
]);

/** Returns the `name` of a built-in check, and its `id` if that differs. `group` is appended to both in parentheses. */
export function titleAndId(title: string, group?: string): Pick<Check, 'name' | 'id'> {
  const suffix = group === undefined ? '' : ` (${group})`;
  const id = ID_BY_TITLE.get(title);
  return id === undefined ? { name: title + suffix } : { name: title + suffix, id: id + suffix };
}
