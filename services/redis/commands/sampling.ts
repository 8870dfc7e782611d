/** The SCAN family, and random members of collections. */
import type { Call } from '../core/call.ts';
import { KEY, NO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { Hash, MemberSet, SortedSet, type Members } from '../data/collections.ts';
import type { Dict } from '../data/dict.ts';
import { typeOf } from '../data/value.ts';
import { globFilter } from '../protocol/glob.ts';
import { integer, integerIn, MAX_LONG } from '../protocol/numbers.ts';
import { fail, failSyntax, set, type Reply } from '../protocol/reply.ts';
import { keyword, Options } from './arguments.ts';
import { isCompact } from './encoding.ts';

export const SAMPLING_COMMANDS: CommandTable = {
  scan: [-2, 'readonly', NO_KEYS, scanKeys],
  hscan: [-3, 'readonly', KEY, (call, args) => scanMembers(call, args, Hash)],
  sscan: [-3, 'readonly', KEY, (call, args) => scanMembers(call, args, MemberSet)],
  zscan: [-3, 'readonly', KEY, (call, args) => scanMembers(call, args, SortedSet)],
  hrandfield: [-2, 'readonly', KEY, (call, args) => randomMembers(call, args, Hash, 'withvalues')],
  srandmember: [-2, 'readonly', KEY, (call, args) => randomMembers(call, args, MemberSet)],
  zrandmember: [-2, 'readonly', KEY, (call, args) => randomMembers(call, args, SortedSet, 'withscores')],
  spop: [-2, 'write fast', KEY, spop],
};

const MAX_SAMPLE = 10_000_000;

const cursorOf = (text: string): number =>
  /^([+-]?\d{1,20})?$/.test(text) && Number(text) <= 2 ** 64 ? Math.abs(Number(text)) : fail('ERR invalid cursor');

function scanOptions(options: Options, hasType: boolean) {
  let count = 10;
  let pattern = '*';
  let type: string | undefined;
  while (options.remaining > 0) {
    if (options.accept('count', 1)) count = integer(options.next());
    else if (options.accept('match', 1)) pattern = options.next();
    else type = hasType && options.accept('type', 1) ? options.next().toLowerCase() : failSyntax();
    if (count < 1) failSyntax();
  }
  return { count, matches: globFilter(pattern), type };
}

function scanKeys(call: Call, args: Args): Reply {
  const start = cursorOf(args[0]);
  const { count, matches, type } = scanOptions(new Options(args, 1), true);
  const { cursor, keys } = call.db.keys.scan(start, count);
  const isListed = (key: string): boolean => {
    const entry = matches(key) ? call.peek(key) : undefined;
    return entry !== undefined && (type === undefined || typeOf(entry.value) === type);
  };
  return [String(cursor), keys.filter(isListed)];
}

const membersOf = (members: Members): string[] =>
  members instanceof SortedSet ? members.order.slice().map(({ member }) => member) : members.keys();

/** As in Redis, a collection in a compact encoding is returned at once. */
function scanMembers(call: Call, args: Args, type: new () => Members): Reply {
  const start = cursorOf(args[1]);
  const members = call.get(args[0], type);
  if (members === undefined) return ['0', []];
  const { count, matches } = scanOptions(new Options(args, 2), false);
  const { cursor, keys } = isCompact(call, members)
    ? { cursor: 0, keys: membersOf(members) }
    : members.scan(start, count);
  const withValue = (key: string): string[] => {
    const value = members.get(key);
    return typeof value === 'number'
      ? [key, call.double(value).text]
      : typeof value === 'string'
        ? [key, value]
        : [key];
  };
  return [String(cursor), keys.filter(matches).flatMap(withValue)];
}

/** Returns `count` different keys, by a Fisher-Yates shuffle that stores only the positions that it has changed. */
function distinctKeys(call: Call, dict: Dict<unknown>, count: number): string[] {
  const moved = new Map<number, number>();
  return Array.from({ length: count }, (_, index) => {
    const other = index + call.pick(dict.size - index);
    const chosen = moved.get(other) ?? other;
    moved.set(other, moved.get(index) ?? index);
    return dict.keyAt(chosen);
  });
}

function randomMembers(call: Call, args: Args, type: new () => Members, option?: string): Reply {
  if (option === undefined && args.length > 2) failSyntax();
  const count = args.length === 1 ? undefined : integerIn(args[1], -MAX_LONG, MAX_LONG);
  if (args.length > 3) failSyntax();
  const hasValues = args.length === 3 && keyword(args[2], [option as string]) === option;
  if (hasValues && Math.abs(count as number) >= 2 ** 62) fail('ERR value is out of range');
  const members = call.get(args[0], type);
  if (members === undefined) return count === undefined ? null : [];
  const any = (): string => members.keyAt(call.pick(members.size));
  if (count === undefined) return any();
  if (-count > MAX_SAMPLE) {
    call.server.unsupported(`more than ${MAX_SAMPLE} random members`);
    fail('ERR value is out of range');
  }
  const distinct = (): string[] => (count >= members.size ? membersOf(members) : distinctKeys(call, members, count));
  const keys = count < 0 ? Array.from({ length: -count }, any) : distinct();
  if (!hasValues) return keys;
  const pairs = keys.map((key) => {
    const value = members.get(key) as string | number;
    return [key, typeof value === 'number' ? call.double(value) : value];
  });
  return call.resp === 3 ? pairs : pairs.flat();
}

function spop(call: Call, args: Args): Reply {
  if (args.length > 2) failSyntax();
  const [key] = args;
  const count = args.length === 2 ? integerIn(args[1], 0, MAX_LONG, 'ERR value is out of range, must be positive') : 1;
  const members = call.get(key, MemberSet) ?? new MemberSet();
  const popped = count >= members.size ? members.keys() : distinctKeys(call, members, count);
  if (popped.length > 0) {
    for (const member of popped) members.delete(member);
    call.changed(key, 'spop');
    call.propagate(['SREM', key, ...popped]);
  }
  return args.length === 2 ? set(popped) : (popped[0] ?? null);
}
