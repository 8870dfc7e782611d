import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  downtimePerYear,
  estimate,
  estimatedLoad,
  serialAvailability,
  redundantAvailability,
  repaired,
  typicalLatencies,
  type EstimateOptions,
} from '../../../models/index.ts';

const valueOf = (name: string, options: EstimateOptions): number =>
  estimate(options).find((step) => (step.title ?? step.name) === name)?.value ?? NaN;

describe('availability', () => {
  test('[J4a] serial and redundant components match the published availabilities', () => {
    const web = redundantAvailability({ share: 0.99, count: 3 });
    const whole = serialAvailability([
      redundantAvailability({ share: 0.999, count: 2 }),
      web,
      redundantAvailability({ share: 0.995, count: 2 }),
      0.999,
    ]);
    expect(whole).toBeCloseTo(0.998973, 6);
    expect(downtimePerYear(whole) / 60).toBeCloseTo(540, 0);
    expect(serialAvailability([0.999, 0.99, 0.995, 0.999])).toBeCloseTo(0.983081, 6);
    expect(redundantAvailability({ share: 0.99, count: 3, needed: 2 })).toBeCloseTo(0.999702, 6);
    expect(repaired({ mtbf: 1_000, mttr: 1 })).toBeCloseTo(0.999001, 6);
  });

  test('an extra spare never lowers availability, and an extra required instance never raises it', async () => {
    const share = fc.double({ min: 0, max: 1, noNaN: true });
    await fc.assert(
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

describe('simulated availability', () => {
  const measuredOf = (name: string, options: EstimateOptions): number =>
    estimate({ measure: '100 years', ...options }).find((step) => step.name === name)?.measured?.value ?? NaN;
  /** With at least 500 relevant failures, a tolerance of 10 % is more than two standard errors. */
  const expectClose = (measured: number, share: number): void =>
    expect(Math.abs(1 - (1 - measured) / (1 - share))).toBeLessThan(0.1);

  test('matches the formula when components fail independently @slow', () => {
    const web = { name: 'web', mtbf: '100 h', mttr: '2 h', count: 3, needed: 2 };
    const store = { name: 'store', availability: '99.5 %', count: 2 };
    const parts = [web, store, { name: 'login', availability: '99.9 %' }];
    expectClose(
      measuredOf('web: available', { parts }),
      redundantAvailability({ share: 100 / 102, count: 3, needed: 2 }),
    );
    expectClose(measuredOf('available', { parts }), valueOf('available', { parts }));
  });

  test('shows that a shared zone makes the formula optimistic for redundant components and pessimistic for serial ones', () => {
    const zone = { name: 'zone', mtbf: '500 h', mttr: '5 h' };
    const spare: EstimateOptions = {
      parts: [{ name: 'web', availability: '99 %', count: 2 }],
      causes: [{ ...zone, takes: ['web'] }],
    };
    // By hand: the zone must be up, and one of its two instances. The plain formula treats both instances as
    // independent.
    expect(valueOf('available, with common causes', spare)).toBeCloseTo((500 / 505) * (1 - 0.01 ** 2), 12);
    expect(valueOf('available', spare)).toBeCloseTo(1 - (1 - (500 / 505) * 0.99) ** 2, 12);
    expectClose(measuredOf('available', spare), (500 / 505) * (1 - 0.01 ** 2));
    const series: EstimateOptions = {
      parts: ['web', 'store'].map((name) => ({ name, availability: '99.9 %' })),
      causes: [{ ...zone, takes: ['web', 'store'] }],
    };
    expect(valueOf('available', series)).toBeCloseTo((500 / 505) ** 2 * 0.999 ** 2, 12);
    expectClose(measuredOf('available', series), (500 / 505) * 0.999 ** 2);
  });

  test('counts failover time as downtime', () => {
    const parts = [{ name: 'store', mtbf: '100 h', mttr: '30 min', count: 2, failover: '3 min' }];
    // An active instance fails every 100.5 hours, giving 1 − 0.05 ÷ 100.5. Both can also be down at once.
    expectClose(measuredOf('available', { parts }), valueOf('available', { parts }));
    expect(valueOf('available', { parts })).toBeCloseTo((1 - 0.05 / 100.5) * (1 - (0.5 / 100.5) ** 2), 12);
  });

  test('reports the downtime of each year, and is deterministic for a seed', () => {
    const one = { parts: [{ availability: '99 %' }], measure: '10 years' };
    const away = (seed: string): readonly number[] => estimate({ ...one, seed }).at(-1)?.measured?.years ?? [];
    expect(away('a')).toHaveLength(10);
    expect(away('a')).toEqual(away('a').toSorted((x, y) => x - y));
    expect(away('a')).not.toEqual(away('b'));
    expect(away('a')).toEqual(away('a'));
  });

  test('reports the mean of two years as their median', () => {
    const { measured } = estimate({ parts: [{ availability: '99 %' }], measure: '2 years' }).at(-1) ?? {};
    const [mean, median] = measured?.text.split(', median ') ?? [];
    expect(median?.startsWith(`${mean}, worst `)).toBe(true);
  });

  test('measures full availability for a component that never fails', () => {
    expect(measuredOf('available', { parts: [{ availability: 1 }], measure: '1 year' })).toBe(1);
  });
});

describe('an estimate', () => {
  const posts = { users: '300M', active: '50 %', items: [{ name: 'post', writes: 2, size: '140 B', share: '90%' }] };

  test('[J5b] matches the numbers calculated by hand', () => {
    expect(valueOf('post: writes', posts)).toBeCloseTo(3_472.2, 1);
    expect(valueOf('post: written per day', posts)).toBeCloseTo(37.8e9, 0);
    expect(valueOf('stored', posts)).toBeCloseTo(68.985e12, -8);
    const video = { items: [{ name: 'hour', writes: '500/min', size: '1.5 GB' }] };
    expect(valueOf('hour: written per day', video)).toBeCloseTo(1.08e15, 0);
    const media = [
      { writes: '100M/day', size: '1 MB' },
      { writes: '20M/day', size: '20 MB' },
    ];
    expect(valueOf('stored', { items: media, keep: '1 day' })).toBeCloseTo(500e12, 0);
    expect(valueOf('item: written per day', { items: [{ writes: '500M/day', size: '500 KB' }] })).toBeCloseTo(
      250e12,
      0,
    );
  });

  test('[J5a] shows typical latencies in the units of the published table', () => {
    expect(
      typicalLatencies()
        .map(({ text }) => text)
        .join(', '),
    ).toBe('0.5 ns, 7 ns, 25 ns, 100 ns, 10 µs, 10 µs, 150 µs, 250 µs, 500 µs, 1 ms, 10 ms, 30 ms, 150 ms');
  });

  test('provides the peak rate and read fraction for a workload', () => {
    expect(estimatedLoad({ users: 86_400, peak: 3, items: [{ writes: 1, reads: 9 }] })).toEqual({
      rate: 30,
      reads: 0.9,
    });
  });

  test('shows the formula of each number, and rounds only for display', () => {
    const steps = estimate({ ...posts, server: '1k/s' });
    expect(steps.map(({ name, title = name, text, formula }) => `${title} ${text} = ${formula}`)).toEqual([
      'daily active users 150 million = 300 million × 50 %',
      'post: writes 3,472/s = 150 million × 2 ÷ 86,400 s',
      'post: written per day 37.8 GB = 300 million per day × 90 % × 140 B',
      'peak request rate 6,944/s = (3,472/s + 0/s) × 2',
      'stored 69 TB = 37.8 GB per day for 5 years',
      'stored with replication 207 TB = 69 TB × 3',
      'bandwidth in 875 kB/s = 37.8 GB ÷ 86,400 s × 2',
      'servers 7 = 6,944/s ÷ 1,000/s, rounded up',
    ]);
  });

  test('compounds growth year by year', () => {
    const kept = (growth: string): number => valueOf('stored', { ...posts, growth, keep: '3 years' });
    expect(kept('30 %') / kept('0 %')).toBeCloseTo((1 + 1.3 + 1.69) / 3, 9);
  });

  test.each<[EstimateOptions, string]>([
    [{}, 'items (to estimate load and storage)'],
    [{ items: [{ writes: '1/s', size: '140Mb' }] }, 'Mb means bits; did you mean MB?'],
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
    [{ parts: [{ availability: 0.9, mtbf: '9 h' }] }, 'either availability or mtbf'],
    [{ parts: [{ mtbf: 0 }] }, 'estimate.parts[0].mtbf'],
    [
      { parts: [{ name: 'web', availability: 0.9, count: 2 }], causes: [{ mtbf: '9 h', takes: ['web.3'] }] },
      'estimate.causes[0].takes[0]: got "web.3", expected a component (web) or one of its instances; did you mean web.1?',
    ],
    [{ parts: [{ availability: 0.9 }], measure: '5 h' }, 'a whole number of years from 1 to 100'],
    [{ items: [{ writes: '2/s' }], measure: '5 years' }, 'parts to simulate'],
    [{ users: 9, growth: 30, items: [{ writes: 2, size: 1 }] }, 'estimate.growth: got 30'],
  ])('rejects %j and names the field', (options, message) => {
    expect(() => estimate(options)).toThrow(message);
  });
});

test('availability never exceeds 1, however many spares there are', () => {
  for (const share of [0.9, 0.99, 0.999, 0.9999])
    for (let count = 1; count <= 20; count++) expect(redundantAvailability({ share, count })).toBeLessThanOrEqual(1);
});

test('a component that is repaired instantly cannot have downtime', () => {
  const parts = [{ name: 'web', availability: '99.9 %', count: 2, mttr: '0 s' }];
  expect(() => estimate({ parts })).toThrow('mttr: got "0 s", expected a time above 0');
});

test.each([
  ['73 days', 0.2],
  ['18 months', 1 + 0.5 * 2],
  ['3 years', 1 + 2 + 4],
])("data that doubles each year and is kept for %s takes %d times the first year's storage", (keep, times) => {
  const stored = (more) =>
    valueOf('stored', { users: '1B', items: [{ name: 'post', writes: 2, size: '1 kB' }], ...more });
  expect(stored({ keep, growth: '100 %' }) / stored({ keep: '1 year' })).toBeCloseTo(times, 9);
});

test('steps have the names by which programs look them up', () => {
  const items = [{ name: 'post', writes: 2, size: '1 kB' }];
  const steps = estimate({ users: '1M', items, parts: [{ name: 'web', availability: '99 %' }] });
  expect(steps.map(({ name }) => name)).toEqual(
    expect.arrayContaining([
      'active users a day',
      'post: written a day',
      'requests at the peak',
      'stored with all copies',
      'away in a year',
    ]),
  );
});
