/** Mutants of the event store, and in the views that follow it. */
import type { Mutant } from './mutant.ts';

const MISSED = {
  scenario: 'cqrs-projection-gap-tracking',
  profile: 'crashes',
  property: 'the sales report counts every sale once',
} as const;

export const EVENT_MUTANTS: readonly Mutant[] = [
  {
    ...MISSED,
    name: 'event-shown-before-fsync',
    bug: 'Followers see an event before it is on disk.',
    file: 'models/event-sourcing/event-store.ts',
    find: `    yield* logSynced(ctx, 'broken');
    ctx.update((state) => show(state, events));
    ctx.signal('committed');`,
    replace: `    ctx.update((state) => show(state, events));
    ctx.signal('committed');
    yield* logSynced(ctx, 'broken');`,
  },
  {
    ...MISSED,
    name: 'gaps-not-kept',
    bug: 'A projection saves its position without the gaps before it.',
    file: 'models/event-sourcing/projection.ts',
    find: 'ctx.disk.write(KEPT, { ...course, followed,',
    replace: 'ctx.disk.write(KEPT, { ...course, followed: { ...followed, gaps: new Map() },',
  },
  {
    name: 'window-in-the-wrong-unit',
    bug: 'The age of an id in microseconds is compared with a window in milliseconds.',
    file: 'models/outbox/inbox-worker.ts',
    find: '< this.keepFor) return',
    replace: '< this.keepFor / 1_000) return',
    scenario: 'deduplication-window-long',
    profile: 'network',
    property: 'each order is billed once',
  },
  {
    name: 'first-append-expects-nothing',
    bug: 'The first event of a stream is appended without a version check.',
    file: 'models/event-sourcing/command-server.ts',
    find: "version < 0 ? 'no-stream'",
    replace: "version < 0 ? 'any'",
    scenario: 'optimistic-concurrency-revalidation',
    profile: 'mixed',
    property: 'no seat is sold twice',
  },
  {
    name: 'ids-known-until-the-next',
    bug: 'A webhook receiver remembers only its last event.',
    file: 'models/webhooks/webhook-receiver.ts',
    find: 'known.add(id);',
    replace: 'known.clear();\n    known.add(id);',
    scenario: 'slow-webhook-idempotent',
    profile: 'mixed',
    property: 'the shop applies each accepted event exactly once',
  },
  {
    name: 'expired-capture-confirmed',
    bug: 'A capture after the hold has expired is answered as if it were a repeat.',
    file: 'models/applications/card-provider.ts',
    find: "throw reject('expired', `the authorisation of ${payment} has expired`);",
    replace: 'return undefined;',
    scenario: 'expired-authorisation-capture-first',
    profile: 'crashes',
    property: 'each sale has exactly one charge',
  },
  {
    name: 'expired-piece-not-freed',
    bug: 'An expired reservation does not release its item.',
    file: 'models/applications/warehouse.ts',
    find: 'state.free++;',
    replace: '',
    scenario: 'saga-choreography-correct',
    profile: 'mixed',
    property: 'free, reserved and sold items add up to the initial stock',
  },
];
