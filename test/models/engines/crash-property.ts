/**
 * The crash property of every engine: after a power failure it contains a prefix of the writes, including all durable
 * ones.
 */
import * as fc from 'fast-check';
import type { EngineState, StorageEngine } from '../../../models/index.ts';
import { CrashingDisk, type Fate } from './crashing-disk.ts';
import { live, survivors, type Step } from './driven-engine.ts';

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'] as const;

const STEP: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc
      .record({
        op: fc.constant('put' as const),
        key: fc.constantFrom(...KEYS),
        value: fc.nat(99),
        with: fc.constantFrom(undefined, undefined, ...KEYS),
      })
      .map(({ with: other, ...step }) => (other === undefined ? step : { ...step, with: other })),
  },
  { weight: 2, arbitrary: fc.record({ op: fc.constant('remove' as const), key: fc.constantFrom(...KEYS) }) },
  {
    weight: 1,
    arbitrary: fc.record({
      op: fc.constant('remove-range' as const),
      from: fc.constantFrom(...KEYS),
      before: fc.constantFrom(...KEYS),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ op: 'sync' as const }) },
  { weight: 5, arbitrary: fc.constant({ op: 'work' as const }) },
);

const FATES = fc.array(fc.constantFrom<Fate>('kept', 'kept', 'lost', 'torn'), {
  minLength: 1,
  maxLength: 12,
  size: 'max',
});

/** At most one write is torn: the one in progress. */
const fateFrom = (fates: readonly Fate[]): ((place: number) => Fate) => {
  const torn = fates.indexOf('torn');
  return (place) => {
    const fate = fates[place % fates.length] as Fate;
    return fate === 'torn' && place !== torn ? 'lost' : fate;
  };
};

/**
 * Cuts the power after each write of the first incarnation in turn, crashes a second incarnation too, and checks a
 * third recovery.
 */
export async function crashLaw(engine: StorageEngine<EngineState>, numRuns: number, shrinks = true): Promise<void> {
  await fc.assert(
    fc.property(
      fc.array(STEP, { minLength: 1, maxLength: 30, size: 'max' }),
      FATES,
      fc.array(STEP, { maxLength: 15, size: 'max' }),
      fc.integer({ min: 1, max: 40 }),
      FATES,
      (steps, fates, more, power, otherFates) => {
        const whole = live(engine, steps, { disk: new CrashingDisk(), power: Infinity, before: new Map() });
        for (let writes = 1; writes <= whole.disk.writes; writes++) {
          const first = live(engine, steps, { disk: new CrashingDisk(), power: writes, before: new Map() });
          const left = survivors(engine, first, fateFrom(fates));
          const second = live(engine, more, { disk: left.disk, power, before: left.map });
          const again = survivors(engine, second, fateFrom(otherFates));
          survivors(engine, live(engine, [], { disk: again.disk, power: Infinity, before: again.map }), () => 'lost');
        }
      },
    ),
    { numRuns, endOnFailure: !shrinks },
  );
}
