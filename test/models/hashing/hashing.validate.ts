/** Validates hashing against Lamping and Veach's table, closed forms and Mirrokni's bound. */
import { describe, expect, test } from '@jest/globals';
import { boundedAssignment, hashRing, jump, maglev, modulo, rendezvous, xxhash32 } from '../../../models/index.ts';
import type { Placement } from '../../../models/index.ts';
import { judge, printLine } from '../oracle-table.ts';

const names = (n: number, ring: number): string[] => Array.from({ length: n }, (_, i) => `ring${ring}/node${i}`);

/** Builds `rings` rings. Returns all nodes' shares relative to the mean, sorted, and each ring's standard deviation. */
function sharesOf(n: number, virtualNodes: number, rings: number, hash?: typeof xxhash32) {
  const all = new Float64Array(n * rings);
  const deviations: number[] = [];
  for (let ring = 0; ring < rings; ring++) {
    const options = { members: names(n, ring), virtualNodes, ...(hash === undefined ? {} : { hash }) };
    let squares = 0;
    [...hashRing(options).shares().values()].forEach((share, i) => {
      all[ring * n + i] = share * n;
      squares += (share * n - 1) * (share * n - 1);
    });
    deviations.push(Math.sqrt(squares / n));
  }
  return { shares: all.sort(), deviations };
}

describe('[H1] relative deviation of a share on a ring of n nodes with v points each, including the unpublished case (50, 40)', () => {
  test.each([
    [1000, 1, 0.9979, 0.005, 5.25, 400],
    [1000, 10, 0.31518, 0.37, 1.98, 200],
    [1000, 100, 0.0997, 0.76, 1.28, 200],
    [50, 40, undefined, undefined, undefined, 400],
    [10, 100, undefined, undefined, undefined, 400],
  ])('n = %d, v = %d', (n, v, published, low, high, rings) => {
    const { shares, deviations } = sharesOf(n, v, rings);
    const quantile = (q: number): number => shares[Math.floor(q * (shares.length - 1))] as number;
    const name = `[H1] n ${n}, v ${v}`;
    judge([
      ...(published === undefined ? [] : [{ name: `${name} sd`, published, figures: deviations, tolerance: 0.05 }]),
      {
        name: `${name} sd, closed form`,
        published: Math.sqrt((n - 1) / (n * v + 1)),
        // The closed form predicts the root mean square.
        figures: [Math.sqrt(deviations.reduce((sum, d) => sum + d * d, 0) / rings)],
        tolerance: 0.02,
      },
      ...(low === undefined || high === undefined
        ? []
        : [
            {
              name: `${name} 0.5 %`,
              published: low,
              figures: [quantile(0.005)],
              tolerance: 0.02,
              absolute: Math.max(0.0005, low * 0.02),
            },
            { name: `${name} 99.5 %`, published: high, figures: [quantile(0.995)], tolerance: 0.02 },
          ]),
    ]);
  });

  test('n = 1000, v = 1000', () => {
    const { deviations, shares } = sharesOf(1000, 1000, 20, xxhash32);
    const quantile = (q: number): number => shares[Math.floor(q * (shares.length - 1))] as number;
    judge([
      { name: '[H1] n 1000, v 1000 sd', published: 0.03157, figures: deviations, tolerance: 0.05 },
      { name: '[H1] n 1000, v 1000 0.5 %', published: 0.92, figures: [quantile(0.005)], tolerance: 0.02 },
      { name: '[H1] n 1000, v 1000 99.5 %', published: 1.09, figures: [quantile(0.995)], tolerance: 0.02 },
    ]);
  });
});

describe('[H2] keys that move from n to n + 1 members, including the unpublished cases 3 → 4 and 20 → 21', () => {
  const kinds: readonly (readonly [string, (members: readonly string[]) => Placement])[] = [
    ['hash-ring', (members) => hashRing({ members, virtualNodes: 400 })],
    ['rendezvous', (members) => rendezvous({ members })],
    ['jump', (members) => jump({ members })],
    ['modulo', (members) => modulo({ members })],
  ];
  const keys = Array.from({ length: 10_000 }, (_, i) => `key-${i}`);
  const moved = (make: (members: readonly string[]) => Placement, n: number, series: number): number => {
    const before = make(names(n, series));
    const after = before.with(`ring${series}/node${n}`);
    return (
      keys.filter((key) => before.owner(`${series}/${key}`) !== after.owner(`${series}/${key}`)).length / keys.length
    );
  };
  test.each([4, 9, 3, 20])('from %d', (n) => {
    judge(
      kinds.map(([name, make]) => ({
        name: `[H2] ${name} ${n} → ${n + 1}`,
        published: name === 'modulo' ? n / (n + 1) : 1 / (n + 1),
        figures: Array.from({ length: 20 }, (_, series) => moved(make, n, series)),
        tolerance: 0.02,
      })),
    );
  });

  test('Maglev moves slightly more, and the excess falls with the table size (figure 12 of its paper)', () => {
    const excess = [251, 4_093, 65_537].map((size) => {
      const figures = Array.from({ length: 10 }, (_, series) =>
        moved((members) => maglev({ members, size }), 9, series),
      );
      const mean = figures.reduce((sum, x) => sum + x, 0) / figures.length;
      printLine(`[H2] Maglev ${size} slots, 9 → 10: ${mean.toFixed(4)} of the keys move, at least 0.1`);
      return mean - 0.1;
    });
    expect(excess[2]).toBeLessThan(excess[0] as number);
    expect(Math.max(...excess)).toBeLessThan(0.1);
  });
});

describe('bounded loads (Mirrokni, Thorup and Zadimoghaddam): the keys moved per removal do not grow with the number of members', () => {
  /** Returns the number of moved keys relative to the average number per member. */
  const movesOf = (n: number, factor: number): number => {
    const rings = 8_000 / n;
    // c times this load rounds to the same integer with n and n − 1 members, so capacities do not change.
    const perMember = 18.3;
    let moves = 0;
    for (let series = 0; series < rings; series++) {
      const keys = Array.from({ length: Math.floor(perMember * n) }, (_, i) => `${series}/key-${i}`);
      const ring = hashRing({ members: names(n, series), virtualNodes: 50 });
      const before = boundedAssignment(ring, keys, factor);
      const after = boundedAssignment(ring.without(`ring${series}/node0`), keys, factor);
      moves += keys.filter((key) => before.get(key) !== after.get(key)).length;
    }
    return moves / (rings * perMember);
  };
  test.each([1.1, 1.25, 2])('c = %d', (factor) => {
    const few = movesOf(100, factor);
    const many = movesOf(400, factor);
    printLine(`[D1] bounded loads, c ${factor}: ${few.toFixed(2)} moves of 100 members, ${many.toFixed(2)} of 400`);
    expect(many).toBeLessThan(1.5 * few);
    expect(few).toBeGreaterThan(0.8);
    // The bound is O(1/ε²), with the paper's constant of 2.
    expect(many).toBeLessThan(2 / (factor - 1) ** 2);
  });
});
