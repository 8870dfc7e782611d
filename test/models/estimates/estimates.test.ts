import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import {
  downtimeAYear,
  estimate,
  estimatedLoad,
  serialAvailability,
  redundantAvailability,
  repaired,
  usualLatencies,
  type EstimateOptions,
} from '../../../models/index.ts';

const valueOf = (name: string, options: EstimateOptions): number =>
  estimate(options).find((step) => step.name === name)?.value ?? NaN;

describe('availability', () => {
  test('[J4a] parts in series and spare ones come to the published shares', () => {
    const web = redundantAvailability({ share: 0.99, count: 3 });
    const whole = serialAvailability([
      redundantAvailability({ share: 0.999, count: 2 }),
      web,
      redundantAvailability({ share: 0.995, count: 2 }),
      0.999,
    ]);
    expect(whole).toBeCloseTo(0.998973, 6);
    expect(downtimeAYear(whole) / 60).toBeCloseTo(540, 0);
    expect(serialAvailability([0.999, 0.99, 0.995, 0.999])).toBeCloseTo(0.983081, 6);
    expect(redundantAvailability({ share: 0.99, count: 3, needed: 2 })).toBeCloseTo(0.999702, 6);
    expect(repaired({ mtbf: 1_000, mttr: 1 })).toBeCloseTo(0.999001, 6);
  });

  test('one spare part more never makes it worse, one more that is needed never better', () => {
    const share = fc.double({ min: 0, max: 1, noNaN: true });
    fc.assert(
      fc.property(share, fc.integer({ min: 1, max: 30 }), fc.nat(29), (one, count, fewer) => {
        const needed = Math.max(1, count - fewer);
        const here = redundantAvailability({ share: one, count, needed });
        expect(redundantAvailability({ share: one, count: count + 1, needed })).toBeGreaterThanOrEqual(here - 1e-12);
        expect(redundantAvailability({ share: one, count: count + 1, needed: needed + 1 })).toBeLessThanOrEqual(
          here + 1e-12,
        );
      }),
    );
  });
});

describe('a run of the parts', () => {
  const measuredOf = (name: string, options: EstimateOptions): number =>
    estimate({ measure: '100 years', ...options }).find((step) => step.name === name)?.measured?.value ?? NaN;
  /** Five hundred failures and more of whatever decides: a tenth is more than two standard errors. */
  const expectClose = (measured: number, share: number): void =>
    expect(Math.abs(1 - (1 - measured) / (1 - share))).toBeLessThan(0.1);

  test('has what the product says, when parts fail independently', () => {
    const web = { name: 'web', mtbf: '100 h', mttr: '2 h', count: 3, needed: 2 };
    const store = { name: 'store', availability: '99.5 %', count: 2 };
    const parts = [web, store, { name: 'login', availability: '99.9 %' }];
    expectClose(
      measuredOf('web: available', { parts }),
      redundantAvailability({ share: 100 / 102, count: 3, needed: 2 }),
    );
    expectClose(measuredOf('available', { parts }), valueOf('available', { parts }));
  });

  test('shows that the product is too good for spare parts that share a zone, and is too bad for parts in series that do', () => {
    const zone = { name: 'zone', mtbf: '500 h', mttr: '5 h' };
    const spare: EstimateOptions = {
      parts: [{ name: 'web', availability: '99 %', count: 2 }],
      causes: [{ ...zone, takes: ['web'] }],
    };
    // By hand: the zone, and one of two in it; the product takes both copies for independent.
    expect(valueOf('available, with causes', spare)).toBeCloseTo((500 / 505) * (1 - 0.01 ** 2), 12);
    expect(valueOf('available', spare)).toBeCloseTo(1 - (1 - (500 / 505) * 0.99) ** 2, 12);
    expectClose(measuredOf('available', spare), (500 / 505) * (1 - 0.01 ** 2));
    const series: EstimateOptions = {
      parts: ['web', 'store'].map((name) => ({ name, availability: '99.9 %' })),
      causes: [{ ...zone, takes: ['web', 'store'] }],
    };
    expect(valueOf('available', series)).toBeCloseTo((500 / 505) ** 2 * 0.999 ** 2, 12);
    expectClose(measuredOf('available', series), (500 / 505) * 0.999 ** 2);
  });

  test('counts the time until a spare part has taken over', () => {
    const parts = [{ name: 'store', mtbf: '100 h', mttr: '30 min', count: 2, failover: '3 min' }];
    // Every 100.5 hours one that is in use fails. 1 − 0.05 ÷ 100.5, and both at once.
    expectClose(measuredOf('available', { parts }), valueOf('available', { parts }));
    expect(valueOf('available', { parts })).toBeCloseTo((1 - 0.05 / 100.5) * (1 - (0.5 / 100.5) ** 2), 12);
  });

  test('tells each year, and is the same for the same seed', () => {
    const one = { parts: [{ availability: '99 %' }], measure: '10 years' };
    const away = (seed: string): readonly number[] => estimate({ ...one, seed }).at(-1)?.measured?.years ?? [];
    expect(away('a')).toHaveLength(10);
    expect(away('a')).toEqual(away('a').toSorted((x, y) => x - y));
    expect(away('a')).not.toEqual(away('b'));
    expect(away('a')).toEqual(away('a'));
  });

  test('has the mean of two years as their median', () => {
    const { measured } = estimate({ parts: [{ availability: '99 %' }], measure: '2 years' }).at(-1) ?? {};
    const [mean, median] = measured?.text.split(', median ') ?? [];
    expect(median?.startsWith(`${mean}, worst `)).toBe(true);
  });

  test('leaves alone what never fails', () => {
    expect(measuredOf('available', { parts: [{ availability: 1 }], measure: '1 year' })).toBe(1);
  });
});

describe('an estimate', () => {
  const posts = { users: '300M', active: '50 %', items: [{ name: 'post', writes: 2, size: '140 B', share: '90%' }] };

  test('[J5b] comes to the numbers that are worked out by hand', () => {
    expect(valueOf('post: writes', posts)).toBeCloseTo(3_472.2, 1);
    expect(valueOf('post: written a day', posts)).toBeCloseTo(37.8e9, 0);
    expect(valueOf('stored', posts)).toBeCloseTo(68.985e12, -8);
    const video = { items: [{ name: 'hour', writes: '500/min', size: '1.5 GB' }] };
    expect(valueOf('hour: written a day', video)).toBeCloseTo(1.08e15, 0);
    const media = [
      { writes: '100M/day', size: '1 MB' },
      { writes: '20M/day', size: '20 MB' },
    ];
    expect(valueOf('stored', { items: media, keep: '1 day' })).toBeCloseTo(500e12, 0);
    expect(valueOf('item: written a day', { items: [{ writes: '500M/day', size: '500 KB' }] })).toBeCloseTo(250e12, 0);
  });

  test('[J5a] shows what things take in the units of the published table', () => {
    expect(
      usualLatencies()
        .map(({ text }) => text)
        .join(', '),
    ).toBe('0.5 ns, 7 ns, 25 ns, 100 ns, 10 µs, 10 µs, 150 µs, 250 µs, 500 µs, 1 ms, 10 ms, 30 ms, 150 ms');
  });

  test('gives the rate at the peak and the share of reads to a workload', () => {
    expect(estimatedLoad({ users: 86_400, peak: 3, items: [{ writes: 1, reads: 9 }] })).toEqual({
      rate: 30,
      reads: 0.9,
    });
  });

  test('says how each number was made, rounded only where it is shown', () => {
    const steps = estimate({ ...posts, server: '1k/s' });
    expect(steps.map(({ name, text, formula }) => `${name} ${text} = ${formula}`)).toEqual([
      'active users a day 150 million = 300 million × 50 %',
      'post: writes 3,472/s = 150 million × 2 ÷ 86,400 s',
      'post: written a day 37.8 GB = 300 million a day × 90 % × 140 B',
      'requests at the peak 6,944/s = (3,472/s + 0/s) × 2',
      'stored 69 TB = 37.8 GB a day for 5 years',
      'stored with all copies 207 TB = 69 TB × 3',
      'bandwidth in 875 kB/s = 37.8 GB ÷ 86,400 s × 2',
      'servers 7 = 6,944/s ÷ 1,000/s, rounded up',
    ]);
  });

  test('growth adds up year by year', () => {
    const kept = (growth: string): number => valueOf('stored', { ...posts, growth, keep: '3 years' });
    expect(kept('30 %') / kept('0 %')).toBeCloseTo((1 + 1.3 + 1.69) / 3, 9);
  });

  test.each<[EstimateOptions, string]>([
    [{}, 'items that are written'],
    [{ items: [{ writes: '1/s', size: '140Mb' }] }, 'Mb are bits; did you mean MB?'],
    [{ items: [{ writes: '1/s' }], server: '0/s' }, 'a rate above 0'],
    [{ items: [{ writes: 2 }] }, 'estimate.items[0].writes: got 2, expected a rate such as 500/min'],
    [{ items: [{ writes: '500/constructor' }] }, 'a rate such as 500/min'],
    [{ users: '300 milion', items: [{ writes: 2 }] }, 'did you mean million?'],
    [{ users: '1,5M', items: [{ writes: 2 }] }, 'estimate.users: got "1,5M"'],
    [{ users: 9, items: [{ writes: 2, size: '3 XB' }] }, 'estimate.items[0].size'],
    [{ parts: [{ availability: '101 %' }] }, 'estimate.parts[0].availability'],
    [{ parts: [{ availability: 0.9, cuont: 2 } as never] }, 'count'],
    [{ parts: { web: { availability: 0.9 } } as never }, 'estimate.parts: got'],
    [{ items: null as never }, 'expected a list'],
    [{ parts: [{ availability: 0.9, needed: 2 }] }, 'estimate.parts[0].needed: got 2, expected at most its count'],
    [{ parts: [{ name: 'web' }] }, 'estimate.parts[0].availability: got undefined'],
    [{ parts: [{ availability: 0.9, mtbf: '9 h' }] }, 'either that or mtbf'],
    [{ parts: [{ mtbf: 0 }] }, 'estimate.parts[0].mtbf'],
    [
      { parts: [{ name: 'web', availability: 0.9, count: 2 }], causes: [{ mtbf: '9 h', takes: ['web.3'] }] },
      'estimate.causes[0].takes[0]: got "web.3", expected a part (web) or one of its copies; did you mean web.1?',
    ],
    [{ parts: [{ availability: 0.9 }], measure: '5 h' }, 'whole years, 1 to 100'],
    [{ items: [{ writes: '2/s' }], measure: '5 years' }, 'parts that can be measured'],
    [{ users: 9, growth: 30, items: [{ writes: 2, size: 1 }] }, 'estimate.growth: got 30'],
  ])('%j is refused by name', (options, message) => {
    expect(() => estimate(options)).toThrow(message);
  });
});

test('no number of spare parts is more than always available', () => {
  for (const share of [0.9, 0.99, 0.999, 0.9999])
    for (let count = 1; count <= 20; count++) expect(redundantAvailability({ share, count })).toBeLessThanOrEqual(1);
});

test('a part that is repaired at once cannot be away', () => {
  const parts = [{ name: 'web', availability: '99.9 %', count: 2, mttr: '0 s' }];
  expect(() => estimate({ parts })).toThrow('mttr: got "0 s", expected a time above 0');
});

test.each([
  ['73 days', 0.2],
  ['18 months', 1 + 0.5 * 2],
  ['3 years', 1 + 2 + 4],
])('what doubles each year and is kept for %s is %d times the first year', (keep, times) => {
  const stored = (more) =>
    valueOf('stored', { users: '1B', items: [{ name: 'post', writes: 2, size: '1 kB' }], ...more });
  expect(stored({ keep, growth: '100 %' }) / stored({ keep: '1 year' })).toBeCloseTo(times, 9);
});
