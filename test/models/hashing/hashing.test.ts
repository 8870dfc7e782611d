import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  boundedAssignment,
  crc16,
  fnv1a,
  hashRing,
  jump,
  jumpHash,
  keySlot,
  maglev,
  maglevTable,
  modulo,
  murmur3,
  rendezvous,
  xxhash32,
} from '../../../models/index.ts';
import type { Placement } from '../../../models/index.ts';
import { CRC16_CHECK, JUMP_HASHES, KEY_SLOTS_OF, MAGLEV } from '../published-vectors.ts';

const SPAM = 'Nobody inspects the spammish repetition';
const FOX = 'The quick brown fox jumps over the lazy dog';

describe('hash functions give the published values', () => {
  test.each([
    ['', 0, 0],
    ['', 1, 0x514e28b7],
    ['', 0xffffffff, 0x81f16f39],
    ['t', 0, 0xca87df4d],
    ['te', 0, 0xedb8ee1b],
    ['tes', 0, 0x0bb90e5a],
    ['test', 0x9747b28c, 0x704b81dc],
    ['Hello, world!', 0, 0xc0363e43],
    [FOX, 0, 0x2e4ff723],
  ])('MurmurHash3 of “%s” with seed %d', (text, seed, hash) => expect(murmur3(text, seed)).toBe(hash));

  test.each([
    ['', 0, 0x02cc5d05],
    ['abc', 0, 0x32d153ff],
    ['small', 0, 0x8e52cd6a],
    ['123456789012345', 0, 0xda7b17e8],
    ['0123456789abcdef', 0, 0xc2c45b69],
    ['1234567890123456123456789012345', 0, 0xf3556ecf],
    [SPAM, 0, 0xe2293b2f],
    [SPAM, 123, 0xfa7f6052],
    [FOX, 0, 0xe85ea4de],
  ])('xxHash32 of “%s” with seed %d', (text, seed, hash) => expect(xxhash32(text, seed)).toBe(hash));

  test.each([
    ['', 0x811c9dc5],
    ['a', 0xe40c292c],
    ['foobar', 0xbf9cf968],
  ])('FNV-1a of “%s”', (text, hash) => expect(fnv1a(text)).toBe(hash));

  test('[H3] CRC-16/XMODEM and key slots of Redis Cluster', () => {
    expect(crc16(CRC16_CHECK.text)).toBe(CRC16_CHECK.crc);
    for (const [key, slot] of KEY_SLOTS_OF) expect([key, keySlot(key)]).toEqual([key, slot]);
    // An empty or unclosed tag is ignored, and only the first tag counts.
    expect(keySlot('{}a')).not.toBe(keySlot('{}b'));
    expect(keySlot('{a')).not.toBe(keySlot('a'));
    expect(keySlot('x{tag}y{other}')).toBe(keySlot('{tag}'));
  });

  test('strings are hashed as UTF-8 @slow', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        const bytes = new TextEncoder().encode(text);
        const reference = bytes.reduce((h, byte) => Math.imul(h ^ byte, 0x01000193), 0x811c9dc5 | 0) >>> 0;
        expect(fnv1a(text)).toBe(reference);
      }),
    );
    expect(fnv1a('\ud800')).toBe(fnv1a('\ufffd'));
  });

  test('[H3] jump hash gives the published buckets', () => {
    for (const [key, buckets, bucket] of JUMP_HASHES) expect(jumpHash(0, key, buckets)).toBe(bucket);
  });

  test('jump hash agrees with 64-bit integer arithmetic on keys of 64 bits', async () => {
    const reference = (key: bigint, buckets: number): number => {
      let b = -1;
      let j = 0;
      while (j < buckets) {
        b = j;
        key = BigInt.asUintN(64, key * 2862933555777941757n + 1n);
        j = Math.floor((b + 1) * (2 ** 31 / (Number(key >> 33n) + 1)));
      }
      return b;
    };
    const word = fc.integer({ min: 0, max: 0xffffffff });
    await fc.assert(
      fc.property(word, word, fc.integer({ min: 1, max: 100_000 }), (high, low, buckets) => {
        expect(jumpHash(high, low, buckets)).toBe(reference((BigInt(high) << 32n) | BigInt(low), buckets));
      }),
    );
  });

  test('[H3] the Maglev table matches the paper', () => {
    const { backends, slots, all, withoutSecond } = MAGLEV;
    expect([...maglevTable(backends, slots)].join('')).toBe(all);
    const two = maglevTable([backends[0], backends[2]], slots);
    expect([...two].map((i) => [0, 2][i]).join('')).toBe(withoutSecond);
  });
});

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const KEYS = Array.from({ length: 2_000 }, (_, i) => `key-${i}`);

interface Kind {
  readonly name: string;
  make(members: readonly string[]): Placement;
  /** Whether the placement depends on the order of the members. */
  readonly ordered?: true;
}

const KINDS: readonly Kind[] = [
  { name: 'hash-ring', make: (members) => hashRing({ members, virtualNodes: 50 }) },
  { name: 'rendezvous', make: (members) => rendezvous({ members }) },
  { name: 'jump', make: (members) => jump({ members }), ordered: true },
  { name: 'modulo', make: (members) => modulo({ members }), ordered: true },
  { name: 'maglev', make: (members) => maglev({ members, size: 251 }) },
];

const someMembers = fc.uniqueArray(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 8 });

describe.each(KINDS.map((kind) => [kind.name, kind] as const))('the contract of placements: %s', (name, kind) => {
  test('the owner is a member, and is the first of n distinct owners', async () => {
    await fc.assert(
      fc.property(someMembers, fc.string(), fc.integer({ min: 1, max: 10 }), (members, key, n) => {
        const placement = kind.make(members);
        const owners = placement.owners(key, n);
        expect(placement.name).toBe(name);
        expect(owners[0]).toBe(placement.owner(key));
        expect(new Set(owners).size).toBe(Math.min(n, members.length));
        expect(owners.every((owner) => members.includes(owner))).toBe(true);
        expect(placement.owners(key, n + 1).slice(0, n)).toEqual(owners);
      }),
    );
  });

  test('places keys identically for the same members, however they were added', async () => {
    await fc.assert(
      fc.property(
        someMembers,
        fc.constantFrom(...NAMES),
        fc.array(fc.string(), { maxLength: 20 }),
        (members, other, keys) => {
          const placement = kind.make(members);
          const before = keys.map((key) => placement.owner(key));
          const rest = members.filter((member) => member !== other);
          const around = members.includes(other) ? placement : placement.with(other).without(other);
          expect(keys.map((key) => around.owner(key))).toEqual(before);
          expect(keys.map((key) => placement.owner(key))).toEqual(before);
          if (kind.ordered === true || rest.length === 0) return;
          const again = kind.make([...rest].reverse()).with(other);
          const once = kind.make([other, ...rest]);
          expect(keys.map((key) => again.owner(key))).toEqual(keys.map((key) => once.owner(key)));
        },
      ),
    );
  });

  test('uses every member', () => {
    const placement = kind.make(NAMES);
    expect(new Set(KEYS.map((key) => placement.owner(key))).size).toBe(NAMES.length);
  });

  test('rejects invalid members', () => {
    expect(() => kind.make([])).toThrow('at least one member, each once');
    expect(() => kind.make(['a', 'a'])).toThrow('at least one member, each once');
    expect(() => kind.make(['a']).with('a')).toThrow('each once');
    expect(() => kind.make(['a', 'b']).without('c')).toThrow('a member that is not the only one; the members are a, b');
    expect(() => kind.make(['a']).without('a')).toThrow('a member that is not the only one');
    expect(() => kind.make(['a']).with('b', -1)).toThrow('weight of b');
  });
});

/** Counts the keys that changed owner, and reports whether all of them moved from or to `member`. */
function moves(before: Placement, after: Placement, member: string, keys: readonly string[] = KEYS) {
  const moved = keys.filter((key) => before.owner(key) !== after.owner(key));
  const only = moved.every((key) => before.owner(key) === member || after.owner(key) === member);
  return { share: moved.length / keys.length, only };
}

describe('keys move', () => {
  const consistent = KINDS.filter(({ name }) => name === 'hash-ring' || name === 'rendezvous');
  test.each(consistent.map((kind) => [kind.name, kind] as const))(
    "%s: only from or to the member that leaves or joins, and a leaver's keys go to their next owner",
    async (_name, kind) => {
      await fc.assert(
        fc.property(
          someMembers,
          fc.constantFrom(...NAMES),
          fc.array(fc.string(), { minLength: 1, maxLength: 50 }),
          (some, one, keys) => {
            const without = some.filter((member) => member !== one);
            if (without.length === 0) return;
            const small = kind.make(without);
            const large = small.with(one);
            expect(moves(small, large, one, keys).only).toBe(true);
            for (const key of keys) {
              const [first, second] = large.owners(key, 2);
              expect(small.owner(key)).toBe(first === one ? second : first);
            }
          },
        ),
      );
    },
  );

  test('jump: only to a new last bucket, but removing a middle bucket moves other keys too', () => {
    const five = jump({ members: NAMES.slice(0, 5) });
    expect(moves(five, five.with('z'), 'z').only).toBe(true);
    expect(moves(five, five.without('b'), 'b').only).toBe(false);
  });

  test('[H2] modulo moves n/(n+1) of them, the others 1/(n+1)', () => {
    for (const [n, tolerance] of [
      [4, 0.05],
      [7, 0.05],
    ] as const) {
      for (const kind of KINDS) {
        const before = kind.make(NAMES.slice(0, n));
        const { share } = moves(before, before.with('z'), 'z');
        const expected = kind.name === 'modulo' ? n / (n + 1) : 1 / (n + 1);
        // With 2,000 keys, 4 standard errors are at most 4.5 percentage points. A single ring adds its own imbalance,
        // and Maglev moves slightly more keys.
        expect([kind.name, n, Math.abs(share - expected) < tolerance + (kind.name === 'maglev' ? 0.05 : 0)]).toEqual([
          kind.name,
          n,
          true,
        ]);
      }
    }
  });

  test('Maglev: slot counts differ by at most one, and few unrelated keys move', () => {
    const table = (n: number) => maglev({ members: NAMES.slice(0, n), size: 65_537 });
    const counts = new Map<string, number>();
    const permutations = NAMES.map((_, i) => ({ offset: (i * 97) % 251, skip: 1 + ((i * 31) % 250), weight: 1 }));
    for (const member of maglevTable(permutations, 251))
      counts.set(String(member), (counts.get(String(member)) ?? 0) + 1);
    expect(Math.max(...counts.values()) - Math.min(...counts.values())).toBeLessThanOrEqual(1);
    const before = table(8);
    const after = before.without('c');
    const others = KEYS.filter((key) => before.owner(key) !== 'c');
    const moved = others.filter((key) => before.owner(key) !== after.owner(key));
    expect(moved.length / others.length).toBeLessThan(0.02);
  });
});

describe('weights', () => {
  const heavy = [{ id: 'a', weight: 3 }, { id: 'b', weight: 1 }, 'c'] as const;
  test.each([
    ['hash-ring', hashRing({ members: heavy, virtualNodes: 2_000 })],
    ['rendezvous', rendezvous({ members: heavy })],
    ['maglev', maglev({ members: heavy })],
  ])('%s: shares are proportional to weights', (_name, placement) => {
    const keys = Array.from({ length: 20_000 }, (_, i) => `k${i}`);
    const mine = keys.filter((key) => placement.owner(key) === 'a').length / keys.length;
    expect(Math.abs(mine - 0.6)).toBeLessThan(0.03);
  });

  test.each([
    ['hash-ring', hashRing({ members: ['a', 'b', 'c'] })],
    ['rendezvous', rendezvous({ members: ['a', 'b', 'c'] })],
  ])('%s: a greater weight only attracts keys', (_name, placement) => {
    const lighter = placement.with('d', 1);
    const heavier = placement.with('d', 2.5);
    for (const key of KEYS) if (lighter.owner(key) !== heavier.owner(key)) expect(heavier.owner(key)).toBe('d');
  });

  test('placements that do not support weights reject them', () => {
    expect(() => jump({ members: ['a'] }).with('b', 2)).toThrow('jump: weight of b');
    expect(() => modulo({ members: ['a'] }).with('b', 2)).toThrow('modulo: weight of b');
    expect(() => rendezvous({ members: [{ id: 'a', weight: 0 }] })).toThrow('rendezvous.members: weight of a');
  });
});

describe('the ring', () => {
  test('shares add up to 1 and match the distribution of keys', () => {
    const ring = hashRing({ members: NAMES, virtualNodes: 20, hash: xxhash32 });
    const shares = ring.shares();
    expect([...shares.values()].reduce((sum, share) => sum + share, 0)).toBeCloseTo(1, 9);
    const keys = Array.from({ length: 20_000 }, (_, i) => `k${i}`);
    for (const [member, share] of shares) {
      const mine = keys.filter((key) => ring.owner(key) === member).length / keys.length;
      expect(Math.abs(mine - share)).toBeLessThan(4 * Math.sqrt((share * (1 - share)) / keys.length));
    }
  });

  test('agrees with a linear scan of all points', async () => {
    await fc.assert(
      fc.property(someMembers, fc.integer({ min: 1, max: 6 }), fc.string(), (members, virtualNodes, key) => {
        const points = members
          .flatMap((member) =>
            Array.from({ length: virtualNodes }, (_, i) => ({ member, at: murmur3(`${member}#${i}`) })),
          )
          .sort((a, b) => a.at - b.at);
        const first = points.find(({ at }) => at >= murmur3(key)) ?? points[0];
        expect(hashRing({ members, virtualNodes }).owner(key)).toBe(first?.member);
      }),
    );
  });

  test('FNV-1a gives an uneven ring for names that differ only at the end', () => {
    const deviation = (hash: typeof murmur3): number => {
      let squares = 0;
      for (let ring = 0; ring < 10; ring++) {
        const members = Array.from({ length: 20 }, (_, i) => `ring${ring}/server-${i}`);
        for (const share of hashRing({ members, hash }).shares().values()) squares += (share * 20 - 1) ** 2 / 200;
      }
      return Math.sqrt(squares / (19 / 2_001));
    };
    // The deviation is relative to the closed form. Its standard error over 200 shares is 5 %.
    expect(Math.abs(deviation(murmur3) - 1)).toBeLessThan(0.2);
    expect(Math.abs(deviation(xxhash32) - 1)).toBeLessThan(0.2);
    expect(deviation(fnv1a)).toBeGreaterThan(3);
  });

  test('errors name the invalid option', () => {
    expect(() => hashRing({ members: ['a'], virtualNodes: 0 })).toThrow('hashRing.virtualNodes: got 0');
    expect(() => maglev({ members: ['a'], size: 100 })).toThrow('maglev.size: got 100, expected a prime');
    expect(() => maglev({ members: NAMES, size: 7 })).toThrow('a prime above the number of members, 8');
  });
});

describe('bounded loads', () => {
  test('no member exceeds c times its share, and a very large c gives the plain placement', async () => {
    await fc.assert(
      fc.property(
        someMembers,
        fc.uniqueArray(fc.string(), { minLength: 1, maxLength: 200 }),
        fc.double({ min: 1.01, max: 3, noNaN: true }),
        (members, keys, factor) => {
          const ring = hashRing({ members, virtualNodes: 3 });
          const assignment = boundedAssignment(ring, keys, factor);
          expect(assignment.size).toBe(keys.length);
          const most = Math.ceil((factor * keys.length) / members.length);
          for (const member of members)
            expect([...assignment.values()].filter((one) => one === member).length).toBeLessThanOrEqual(most);
          for (const [key, member] of boundedAssignment(ring, keys, 1e9)) expect(member).toBe(ring.owner(key));
        },
      ),
    );
  });

  test('a key whose owner is full goes to its next owner', () => {
    const ring = hashRing({ members: ['a', 'b', 'c'], virtualNodes: 1 });
    const keys = KEYS.slice(0, 300);
    const loads = new Map<string, number>();
    for (const [key, member] of boundedAssignment(ring, keys, 1.1)) {
      const order = ring.owners(key, 3);
      for (const passed of order.slice(0, order.indexOf(member))) expect(loads.get(passed)).toBe(110);
      loads.set(member, (loads.get(member) ?? 0) + 1);
    }
    expect(Math.max(...loads.values())).toBe(110);
  });

  test('the factor must be above 1', () => {
    expect(() => boundedAssignment(modulo({ members: ['a'] }), ['k'], 1)).toThrow('boundedAssignment: factor');
  });
});
