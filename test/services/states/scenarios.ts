/** Scenarios for states.test.ts. */
import { serviceStatesIn } from '../../../programs/clients/load/service-state.ts';
import { httpStub, kafka, redis, s3, smtp, sqs } from '../../../entries/programs.ts';
import { mailTo } from '../../../programs/os/base/mailbox.ts';
import { about, send, write } from '../kafka/scenarios.ts';

/** A machine that saves the first service's state at `start`. Every `period`, it prints the changes and restores it. */
export const driver = ({ start = 0.5, period = 1, extra = () => undefined } = {}) => ({
  product: 'driver',
  deploy: ({ name }) => ({
    handle: {},
    machines: {
      [name]: {
        start(host) {
          const { machine } = host.thread;
          const [[, state]] = serviceStatesIn(machine.run);
          const later = (seconds, act) =>
            host.after(seconds * 1e6, () => {
              try {
                act();
              } catch (error) {
                host.log(JSON.stringify({ error: error.constructor.name }));
              }
            });
          const cycle = (saved) =>
            later(period, () => {
              const changes = saved.changes();
              saved.restore();
              host.log(JSON.stringify({ changes, left: saved.changes(), extra: extra(machine) }));
              cycle(saved);
            });
          later(start, () => cycle(state.save()));
        },
      },
    },
  }),
});

const scenario = (service, app, options) => () => ({ programs: { service, app, driver: driver(options) } });

export const jobs = scenario(redis(), { main: 'jobs.cjs' });
export const replicated = scenario(redis({ replicas: 1 }), { main: 'jobs.cjs' });
export const mail = scenario(
  smtp({ hosts: ['smtp.mail.test'] }),
  { main: '../outside/mail.mjs' },
  { period: 2, extra: (machine) => mailTo(machine, 'b@x.test').map(({ subject }) => subject) },
);
export const charges = scenario(httpStub({ responses: { '*': { body: '{{unique}}' } } }), { main: 'charges.mjs' });

export const objects = scenario(s3({ buckets: ['files'] }), { main: 'objects.mjs' });
const queues = { 'jobs.fifo': { contentBasedDeduplication: true }, later: {}, work: {} };
export const messages = scenario(sqs({ queues, duplicates: 1, rareBehaviour: 0 }), { main: 'messages.mjs' });

const read = (seconds, offset) =>
  send(seconds, 'service', 'Fetch', {
    maxWaitMs: 100,
    minBytes: 1,
    maxBytes: 9999,
    ...about({ offset, maxBytes: 9999 }),
  });
const records = (...script) =>
  scenario(
    kafka({ topics: { t: {} } }),
    { main: '../kafka/client.cjs', args: [JSON.stringify(script)] },
    { start: 1.5 },
  );
export const undone = records(
  write(1, 'service', 'a'),
  read(1.2, 0),
  write(2, 'service', 'bc'),
  read(2.6, 1),
  write(3, 'service', 'd'),
  read(3.2, 1),
  read(3.3, 0),
);
export const backlog = records(write(1, 'service', 'a'), read(2, 0));
