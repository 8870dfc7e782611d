/** Events are delivered by webhook while the receiving endpoint is down, or crashes during a call. */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  calledBack,
  calledBackChecks,
  calledBackNemesis,
  HEARD_ONCE,
  shopIsAway,
  type CalledBackOptions,
} from './worlds/webhook-delivery.ts';
import { sharing } from './worlds/variants.ts';

const design = sharing({
  tags: ['APIs and payments', 'webhook', 'retry', 'at-least-once', 'exactly-once'],
  seed: 'missed-callback',
  params: { rate: count(60, { min: 1, max: 500, doc: 'events per second' }) },
  duration: s(16),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<CalledBackOptions, 'attempts' | 'stores'>) =>
    calledBack({ world, duration, ...params, ...own }),
  faults: shopIsAway,
  checks: calledBackChecks,
  // A shop that was paused throughout needs four seconds to process the events and their retries.
  nemesis: { ...calledBackNemesis, limits: { ...calledBackNemesis.limits, quietAfter: s(7) } },
});

export default [
  // The sender makes three attempts within a second. An endpoint that is down for longer never receives the event.
  design({
    name: 'missed-callback',
    title: 'Webhook with too few retries',
    question: 'Does an endpoint that is down for 3 s receive every event when each is attempted three times?',
    with: { attempts: 3 },
    expect: violates(HEARD_ONCE),
  }),
  // Responding early is fast, but the sender never resends an event that has been acknowledged.
  design({
    name: 'missed-callback-answered-first',
    title: 'Webhook acknowledged before it is stored',
    question: 'Does an endpoint lose events when it responds before it has stored them?',
    with: { attempts: 60, stores: 'after-answering' },
    expect: violates(HEARD_ONCE),
  }),
  design({
    name: 'missed-callback-stored-first',
    title: 'Reliable webhook delivery',
    question:
      'Is each event applied exactly once when retries outlast the outage and the endpoint stores before it responds?',
    with: { attempts: 60 },
    expect: holds(),
  }),
];
