/** The encoding that Redis would choose for a value. It follows from the current contents, not from their history. */
import type { Call } from '../core/call.ts';
import { Hash, List, MemberSet, type Members } from '../data/collections.ts';
import { Stream } from '../data/stream.ts';
import { Bytes, type Value } from '../data/value.ts';
import { isInteger } from '../protocol/numbers.ts';

export function isCompact({ server: { config, isRedis72 } }: Call, members: Members): boolean {
  if (members instanceof MemberSet) {
    if (members.isIntset && members.size <= config.number('set-max-intset-entries')) return true;
    if (!isRedis72) return false;
  }
  if (members.size > config.number(`${members.type}-max-listpack-entries`)) return false;
  const limit = config.number(`${members.type}-max-listpack-value`);
  return (members instanceof Hash ? members.entries().flat() : members.keys()).every(({ length }) => length <= limit);
}

export function encodingOf(call: Call, value: Value): string {
  if (typeof value === 'string') return isInteger(value) ? 'int' : value.length <= 44 ? 'embstr' : 'raw';
  if (value instanceof Bytes) return 'raw';
  if (value instanceof Stream) return 'stream';
  if (value instanceof List)
    return call.server.isRedis72 && value.bytes + 2 * value.size < 8192 ? 'listpack' : 'quicklist';
  if (!isCompact(call, value)) return value.type === 'zset' ? 'skiplist' : 'hashtable';
  return value instanceof MemberSet && value.isIntset ? 'intset' : 'listpack';
}
