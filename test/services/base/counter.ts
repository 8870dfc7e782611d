/** A service that counts the bytes that it receives, and the scenarios that use it. */
import { finalState } from '../../../entries/programs.ts';
import { reportRead, StateUnavailable } from '../../../sim/check/final-state.ts';

const counter = () => ({
  product: 'counter',
  deploy({ name, isRunning }) {
    let total = 0;
    const start = (host) =>
      host
        .require('net')
        .createServer((socket) =>
          socket.on('data', (bytes) => {
            if (String(bytes) === 'unknown') host.gap('the command is unknown');
            if (String(bytes) === 'bug') throw new Error('a bug of the server');
            total += bytes.length;
          }),
        )
        .listen(7);
    const read = () => {
      if (!isRunning(name)) throw new StateUnavailable(`${name} is down`);
      reportRead(total === 0 ? 'nothing was counted' : undefined);
      return total;
    };
    return { machines: { [name]: { start } }, handle: { total: read } };
  },
});

const sending = (text) => () => ({
  programs: { sum: counter(), app: { main: 'send.cjs', args: [text], instances: 2 } },
  checks: ({ sum }) => [finalState('at most 4 bytes arrive', () => sum.total() <= 4 || `${sum.total()} arrived`)],
});

export const [nothing, little, much, unknown, bug] = ['', 'ab', 'abc', 'unknown', 'bug'].map(sending);
