/** Scenarios for states.test.ts. */
import { serviceStatesIn } from '../../../programs/clients/load/service-state.ts';
import { httpStub, redis, smtp } from '../../../programs/index.ts';
import { mailTo } from '../../../programs/os/base/mailbox.ts';

/** A machine that saves the first service's state at `start`. Every `period`, it prints the changes and restores it. */
const driver = ({ start = 0.5, period = 1, extra = () => undefined } = {}) => ({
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
