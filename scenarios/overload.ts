/** After a traffic spike, a server's queue is full of requests whose clients have timed out. */
import { count, holds, s, span, trafficSpike, violates } from '../sim/index.ts';
import { adaptiveLifo, controlledDelay, type QueueDiscipline } from '../models/index.ts';
import { overloadedServer, overloadedServerChecks, overloadedServerNemesis } from './worlds/overloaded-server.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['overload and resilience', 'metastable failure', 'load shedding', 'backpressure', 'CoDel', 'traffic spike'],
  seed: 'overload-fifo',
  params: {
    rate: count(85, { min: 1, max: 97, doc: 'requests per second; the server can handle 100' }),
    spikeFor: span('3s', 'how long traffic is four times as high'),
  },
  duration: s(25),
  build: ({ world, params, duration }, own: { discipline?: QueueDiscipline }) =>
    overloadedServer({ world, duration, rate: params.rate, ...own }),
  faults: ({ clients, params }) => [trafficSpike({ nodes: clients, at: s(5), for: params.spikeFor, factor: 4 })],
  checks: overloadedServerChecks,
  nemesis: overloadedServerNemesis,
});

export default linkFixes([
  design({
    name: 'overload-fifo',
    title: 'Overload with a FIFO queue',
    question: 'Does a server with a FIFO queue recover from a 3 s traffic spike?',
    explanation:
      'The spike leaves a queue that is seven seconds long and is served in order, so every client has timed out before its turn. The server is fully busy with useless work, and has little spare capacity to catch up. The overload outlasts the spike even without retries.',
    fixedBy: ['overload-adaptive-lifo'],
    expect: violates('goodput recovers'),
  }),
  design({
    name: 'overload-adaptive-lifo',
    title: 'Overload with adaptive LIFO and CoDel',
    question: 'Does a server recover from a 3 s traffic spike when its queue uses adaptive LIFO and controlled delay?',
    explanation:
      'While the queue does not drain, requests may wait at most 20 ms and the newest is served first. The server sheds the requests that it cannot serve in time, and works only for clients that are still waiting.',
    with: { discipline: controlledDelay({ target: '20ms', interval: '200ms', order: adaptiveLifo() }) },
    expect: holds(),
  }),
]);
