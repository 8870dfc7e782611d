/** A service with one lock and a list of charges, and the scenarios that use it. Each line is a request. */
import { finalState } from '../../../entries/programs.ts';

function serve(host, charges) {
  host.thread.machine.uses('Ledger', '1.2');
  const queue = [];
  const handle = (session, line, respond) => {
    const request = host.request(session, () => {
      if (line === 'undecodable') throw new Error('a bug of the formatter');
      return line;
    });
    const end = (result, isError) => {
      request.ends(() => result, isError);
      respond(result);
    };
    const [command, argument] = line.split(' ');
    if (command === 'lock') {
      if (queue.push({ session, end }) === 1) end('OK');
      else request.waits('a row lock', [queue[0].session]);
    } else if (command === 'unlock') {
      queue.shift();
      end('OK');
      queue[0]?.end('OK');
    } else if (command === 'poll') {
      request.waits('a message');
      host.after(300_000, () => end('empty'));
    } else if (command === 'charge') end(`${charges.push(Number(argument.split(':')[1]))} charges`);
    else if (command === 'vacuum') host.gap('VACUUM is not implemented');
    else end('ERROR <b>duplicate key</b>', true);
  };
  const accept = (socket) =>
    socket.on('data', (line) => handle(host.sessionOf(socket), String(line), (text) => socket.write(text)));
  host.require('net').createServer(accept).listen(7);
}

const ledger = () => ({
  product: 'ledger',
  deploy({ name }) {
    const charges = [];
    const twice = () => charges.filter((id, i) => charges.indexOf(id) < i).map((id) => ({ order_id: id, n: 2n }));
    return { machines: { [name]: { start: (host) => serve(host, charges) } }, handle: { twice } };
  },
});

const sending =
  (...scripts) =>
  () => ({
    programs: {
      db: ledger(),
      s3: ledger(),
      ...Object.fromEntries(scripts.map((args, i) => [`app-${i + 1}`, { main: 'client.cjs', args }])),
    },
    checks: ({ db }) => [finalState('no order is charged twice', () => db.twice())],
  });

export const twice = sending(
  ['lock', 'charge order:2', 'charge order:12', '200', 'unlock', 'poll', 'undecodable', '100', 'lock'],
  ['100', 'lock', 'charge order:2', 'insert <img src=x>', `charge order:3 ${'x'.repeat(5_000)}`],
);
export const gap = sending(['charge order:1', 'vacuum']);
