import { httpLoad } from '../../../entries/programs.ts';
import { availabilitySlo, latencySlo, rollingRestart } from '../../../sim/index.ts';

const deploy = (check) => () => ({
  programs: { api: { main: 'server.mjs' }, users: httpLoad({ url: 'http://api:8080/slow', rate: '40/s' }) },
  faults: [rollingRestart({ nodes: ['api'], at: '2s' })],
  checks: [check],
  duration: '4s',
});

export const availability = deploy(availabilitySlo({ atLeast: 0.999 }));
export const latency = deploy(latencySlo({ within: '100ms', share: 0.99 }));
