/** The machines of spans.test.ts. */
import { httpLoad } from '../../../entries/programs.ts';

const services = { api: { main: 'load/server.mjs' }, front: { main: 'spans/front.mjs' } };
const url = 'http://front:3000/';

export const overlapping = () => ({
  programs: { ...services, users: httpLoad({ url: `${url}slow`, rate: '30/s', operations: 30 }) },
});

export const failing = () => {
  const requests = (n) => ({ path: ['/status/404', '/never'][n] });
  return { programs: { ...services, users: httpLoad({ url, users: 1, operations: 2, timeout: '200ms', requests }) } };
};
