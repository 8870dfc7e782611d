/**
 * A sequentially consistent key-value store.
 *
 * A request runs on a random recent state that is not older than the last one its sender saw. If it would change that
 * state, it runs on the latest state instead. So a read can be stale, a compare-and-set can fail on a stale value, and
 * a write of a value that the key recently had can vanish into the past.
 */
import type { RandomStream } from '../../../sim/index.ts';
import type { Json } from '../protocol/json.ts';
import { applyRequest, isKvRequest, isSame, keyOf } from './register.ts';
import type { MaelstromService } from './service.ts';

/** The number of states that requests can observe, as in Maelstrom. */
const WINDOW = 32;

interface Version {
  /** The index of the first state that has this value. */
  readonly since: number;
  readonly value: Json;
}

export function seqKv(random: RandomStream): MaelstromService {
  const versionsByKey = new Map<string, Version[]>();
  const seenBy = new Map<string, number>();
  let latest = 0;
  return {
    handle(src, request) {
      if (!isKvRequest(request)) return undefined;
      const key = keyOf(request);
      const versions = versionsByKey.get(key) ?? [];
      const index = random.between(Math.max(seenBy.get(src) ?? 0, latest - WINDOW + 1), latest);
      const old = versions.findLast(({ since }) => since <= index)?.value;
      const past = applyRequest(request, old);
      if (past.written === undefined || isSame(old, past.written)) {
        seenBy.set(src, index);
        return past.reply;
      }
      const { reply, written } = applyRequest(request, versions.at(-1)?.value);
      seenBy.set(src, ++latest);
      if (written !== undefined)
        versionsByKey.set(key, [...versions.slice(-WINDOW), { since: latest, value: written }]);
      return reply;
    },
  };
}
