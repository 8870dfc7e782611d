/** The machines of grpc-load.compatibility.ts. */
import { grpcLoad } from '../../../entries/programs.ts';

const server = { main: 'server.cjs' };
const stock = { target: 'server:50051', proto: 'stock.proto' };

export const steady = () => ({
  programs: { server, users: grpcLoad({ ...stock, method: 'Count', message: { name: 'tea' }, rate: 20 }) },
});

export function kinds() {
  const requests = [
    { method: 'Stock/Count', message: { name: 'tea' } },
    { method: 'Count', message: { name: 'coffee' }, metadata: { user: 'ann' } },
    { method: 'Stall' },
    { method: 'Watch', message: { amount: 2 } },
    { method: 'Total', message: [{ amount: 2 }, { amount: 3 }] },
  ];
  const raw = [{ method: 'Stock/Count', message: Uint8Array.of(0x0a, 1, 0x61) }, { method: 'Stock/Missing' }];
  return {
    programs: {
      server,
      users: grpcLoad({ ...stock, users: 1, operations: 5, timeout: '200ms', requests: (n) => requests[n] }),
      raw: grpcLoad({ target: stock.target, users: 1, operations: 2, requests: (n) => raw[n] }),
      lost: grpcLoad({ ...stock, target: 'server:1', method: 'Count', users: 1, operations: 1 }),
    },
  };
}

export const misspelt = () => ({ programs: { server, users: grpcLoad({ ...stock, method: 'Cuont', rate: 1 }) } });
