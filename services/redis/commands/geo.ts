/** The geospatial commands. A position is a 52-bit geohash, stored as the score in a sorted set. A search visits all members. */
import type { Call } from '../core/call.ts';
import { KEY, TWO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { SortedSet } from '../data/collections.ts';
import { sortedSetOf } from '../data/value.ts';
import { double, integer } from '../protocol/numbers.ts';
import { Double, fail, failSyntax, NIL_ARRAY, type Reply } from '../protocol/reply.ts';
import { Options } from './arguments.ts';
import { addScored } from './sorted-sets.ts';

export const GEO_COMMANDS: CommandTable = {
  geoadd: [-5, 'write denyoom', KEY, geoadd],
  geopos: [-2, 'readonly', KEY, (call, args) => pointsOf(call, args).map((p) => (p ? pointReply(p) : NIL_ARRAY))],
  geohash: [-2, 'readonly', KEY, (call, args) => pointsOf(call, args).map((p) => (p ? standardHash(p) : null))],
  geodist: [-4, 'readonly', KEY, geodist],
  geosearch: [-7, 'readonly', KEY, search],
  geosearchstore: [-8, 'write denyoom', TWO_KEYS, search],
  georadius: [-6, 'write denyoom', KEY, search],
  georadius_ro: [-6, 'readonly', KEY, search],
  georadiusbymember: [-5, 'write denyoom', KEY, search],
  georadiusbymember_ro: [-5, 'readonly', KEY, search],
};

type Point = readonly [longitude: number, latitude: number];

const MAX_LATITUDE = 85.05112878;
const EARTH_RADIUS = 6_372_797.560856;
const CELLS = 2 ** 26;
const METRES = { m: 1, km: 1_000, ft: 0.3048, mi: 1_609.34 };

function encode([longitude, latitude]: Point, maxLatitude = MAX_LATITUDE): number {
  const cell = (value: number, max: number): number => Math.floor(((value + max) / (2 * max)) * CELLS);
  const x = cell(longitude, 180);
  const y = cell(latitude, maxLatitude);
  let hash = 0;
  for (let bit = 26; bit >= 0; bit--) hash = hash * 4 + ((x >> bit) & 1) * 2 + ((y >> bit) & 1);
  return hash;
}

function decode(hash: number): Point {
  const centre = (lowestBit: number, max: number): number => {
    let cell = 0;
    for (let bit = 26; bit >= 0; bit--) cell = cell * 2 + (Math.floor(hash / 2 ** (2 * bit + lowestBit)) % 2);
    const edge = (index: number): number => -max + (index / CELLS) * (2 * max);
    return Math.max(-max, Math.min(max, (edge(cell) + edge(cell + 1)) / 2));
  };
  return [centre(1, 180), centre(0, MAX_LATITUDE)];
}

function standardHash(point: Point): string {
  const hash = encode(point, 90);
  const digit = (index: number): number => Math.floor(hash / 2 ** (47 - 5 * index)) % 32;
  return `${Array.from({ length: 10 }, (_, index) => '0123456789bcdefghjkmnpqrstuvwxyz'[digit(index)]).join('')}0`;
}

function distance([lon1, lat1]: Point, [lon2, lat2]: Point): number {
  const radians = (degrees: number): number => degrees * (Math.PI / 180);
  const u = Math.sin((radians(lat2) - radians(lat1)) / 2);
  const v = Math.sin((radians(lon2) - radians(lon1)) / 2);
  return 2 * EARTH_RADIUS * Math.asin(Math.sqrt(u * u + Math.cos(radians(lat1)) * Math.cos(radians(lat2)) * v * v));
}

function pointOf(options: Options): Point {
  const longitude = double(options.next());
  const latitude = double(options.next());
  if (Math.abs(longitude) > 180 || Math.abs(latitude) > MAX_LATITUDE)
    fail(`ERR invalid longitude,latitude pair ${longitude.toFixed(6)},${latitude.toFixed(6)}`);
  return [longitude, latitude];
}

const unitOf = (options: Options): number =>
  METRES[options.acceptAny(['m', 'km', 'ft', 'mi']) ?? fail('ERR unsupported unit provided. please use M, KM, FT, MI')];

const pointReply = (point: Point): Reply => point.map((value) => new Double(value.toFixed(17).replace(/\.?0+$/, '')));

function pointsOf(call: Call, [key, ...members]: readonly string[]): (Point | undefined)[] {
  const sorted = call.get(key as string, SortedSet);
  return members.map((member) => (sorted?.has(member) ? decode(sorted.get(member) as number) : undefined));
}

function geoadd(call: Call, args: Args): Reply {
  const options = new Options(args, 1);
  const flags = new Set<string>();
  for (let flag; (flag = options.acceptAny(['nx', 'xx', 'ch']));) flags.add(flag);
  if (options.remaining === 0 || options.remaining % 3 !== 0 || (flags.has('nx') && flags.has('xx'))) failSyntax();
  const next = () => ({ score: encode(pointOf(options)), member: options.next() });
  return addScored(call, args[0], Array.from({ length: options.remaining / 3 }, next), flags);
}

function geodist(call: Call, args: Args): Reply {
  if (args.length > 4) failSyntax();
  const unit = args.length === 4 ? unitOf(new Options(args, 3)) : 1;
  const [a, b] = pointsOf(call, args.slice(0, 3));
  return a && b ? (distance(a, b) / unit).toFixed(4) : null;
}

interface Search {
  centre?: Point;
  /** The radius, or the width and height. */
  size?: readonly number[];
  unit: number;
  order?: string;
  count?: number;
  target?: string;
  readonly flags: Set<string>;
}

function readShape(search: Search, options: Options, names: readonly string[]): void {
  search.size = names.map((name) => double(options.next(), `ERR need numeric ${name}`));
  if (search.size.some((value) => value < 0)) fail(`ERR ${names.toReversed().join(' or ')} cannot be negative`);
  search.unit = unitOf(options);
}

function searchOptions(call: Call, options: Options, sorted: SortedSet | undefined, search: Search): void {
  const { name, flags } = call.command;
  const isRadius = name.startsWith('georadius');
  const fromMember = (member: string): Point =>
    decode(sorted === undefined ? 0 : (sorted.get(member) ?? fail('ERR could not decode requested zset member')));
  if (isRadius) {
    search.centre = name.includes('member') ? fromMember(options.next()) : pointOf(options);
    readShape(search, options, ['radius']);
  }
  while (options.remaining > 0) {
    const flag = options.acceptAny(['withdist', 'withhash', 'withcoord', 'any', 'asc', 'desc']);
    const store = !flag && isRadius && flags.has('write') && options.acceptAny(['store', 'storedist'], 1);
    if (flag === 'asc' || flag === 'desc') search.order = flag;
    else if (flag !== undefined) search.flags.add(flag);
    else if (store) {
      search.target = options.next();
      search.flags[store === 'store' ? 'delete' : 'add']('storedist');
    } else if (options.accept('count', 1)) search.count = integer(options.next());
    else if (name === 'geosearchstore' && options.accept('storedist')) search.flags.add('storedist');
    else if (!search.centre && options.accept('frommember', 1)) search.centre = fromMember(options.next());
    else if (!search.centre && options.accept('fromlonlat', 2)) search.centre = pointOf(options);
    else if (!search.size && options.accept('byradius', 2)) readShape(search, options, ['radius']);
    else readShape(search, options, !search.size && options.accept('bybox', 3) ? ['width', 'height'] : failSyntax());
    if (search.count !== undefined && search.count <= 0) fail('ERR COUNT must be > 0');
  }
}

function search(call: Call, args: Args): Reply {
  const options = new Options(args);
  const isStore = call.command.name === 'geosearchstore';
  const given: Search = { unit: 1, flags: new Set(), ...(isStore ? { target: options.next() } : {}) };
  const sorted = call.get(options.next(), SortedSet);
  searchOptions(call, options, sorted, given);
  const { centre, size, unit, count, target, flags } = given;
  const extras = (['withdist', 'withhash', 'withcoord'] as const).filter((flag) => flags.has(flag));
  if (target !== undefined && extras.length > 0) {
    const subject = isStore ? 'GEOSEARCHSTORE' : 'STORE option in GEORADIUS';
    fail(`ERR ${subject} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`);
  }
  if (!centre) fail(`ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for ${call.words[0]}`);
  if (!size) fail(`ERR exactly one of BYRADIUS and BYBOX can be specified for ${call.words[0]}`);
  if (flags.has('any') && count === undefined) fail('ERR the ANY argument requires COUNT argument');
  const [width = 0, height] = size.map((value) => value * unit);
  const isInside = (point: Point): boolean =>
    height === undefined
      ? distance(centre, point) <= width
      : distance([0, point[1]], [0, centre[1]]) <= height / 2 && distance(point, [centre[0], point[1]]) <= width / 2;
  const found = (sorted?.order.slice() ?? [])
    .filter(({ score }) => isInside(decode(score)))
    .slice(0, flags.has('any') ? count : undefined)
    .map((item) => ({ ...item, away: distance(centre, decode(item.score)) / unit }));
  const order = given.order ?? (count === undefined || flags.has('any') ? undefined : 'asc');
  if (order !== undefined) found.sort((a, b) => (order === 'asc' ? a.away - b.away : b.away - a.away));
  const chosen = found.slice(0, count);
  if (target === undefined)
    return chosen.map(({ member, score, away }) => {
      const details: Record<string, Reply> = {
        withdist: away.toFixed(4),
        withhash: Math.trunc(score),
        withcoord: pointReply(decode(score)),
      };
      return extras.length === 0 ? member : [member, ...extras.map((flag) => details[flag] as Reply)];
    });
  const result = sortedSetOf(chosen.map(({ member, score, away }) => [member, flags.has('storedist') ? away : score]));
  call.store(target, result, isStore ? 'geosearchstore' : 'georadiusstore');
  return result.size;
}
