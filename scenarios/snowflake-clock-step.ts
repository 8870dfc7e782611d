/** NTP steps back the clock of a Snowflake ID generator, whose IDs are unique only if time moves forward. */
import { choice, holds, ms, number, s, span, violates } from '../sim/index.ts';
import { clockedIds, clockFaults, idNemesis, IN_ORDER, snowflakeChecks, UNIQUE } from './worlds/id-group.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['sharding and unique IDs', 'Snowflake', 'clock skew', 'NTP', 'ID generation'],
  seed: 'id-clock-back',
  params: {
    rate: number(200, { min: 30, max: 3_000, doc: 'IDs per second, across three generators' }),
    by: span('1s', 'how far the clock goes back'),
  },
  duration: s(7),
  recovery: ms(500),
  build: ({ world, params, duration }, own: { clockBack: 'wait' | 'refuse' | 'trust' }) =>
    clockedIds({ world, duration, rate: params.rate, ...own }),
  faults: (group) => clockFaults(group, group.params.by),
  checks: snowflakeChecks,
  nemesis: idNemesis,
});

export default linkFixes([
  design({
    name: 'snowflake-clock-step',
    title: 'Snowflake IDs after a clock step',
    question: "Are Snowflake IDs unique when NTP steps a generator's clock back?",
    explanation:
      'A Snowflake ID consists of a timestamp, a machine ID and a sequence number. When its clock steps back, the generator passes through the same milliseconds again and issues the same IDs.',
    fixedBy: ['snowflake-clock-step-wait'],
    with: { clockBack: 'trust' },
    expect: violates([UNIQUE, IN_ORDER]),
  }),
  design({
    name: 'snowflake-clock-step-wait',
    title: 'Snowflake generator that waits for its clock',
    question: 'Are Snowflake IDs unique when a generator waits for its clock to catch up?',
    explanation:
      'The generator issues no IDs until its clock has caught up, and its clients use another generator. It reserves timestamps on disk in advance, so a restart cannot make it reuse them.',
    params: {
      clockBack: choice<'wait' | 'refuse'>(
        'wait',
        ['wait', 'refuse'],
        'after a clock step, wait briefly or reject requests immediately',
      ),
    },
    with: ({ clockBack }) => ({ clockBack }),
    expect: holds(),
  }),
]);
