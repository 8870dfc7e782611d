import { defineScenario, flag, holds, linearizable, register, s } from 'orrery';
import { httpLoad, machines } from 'orrery/programs';

const REPLICAS = ['a:8080', 'b:8080', 'c:8080'];

export default defineScenario({
  name: 'go-store',
  question: 'Is a store with majority reads and writes linearizable?',
  params: { repair: flag(false, 'whether a read writes its result to a majority') },
  duration: s(3),
  recovery: false,
  build({ world, params }) {
    const args = ['-listen=:8080', `-replicas=${REPLICAS.join()}`, `-repair=${params.repair}`];
    return machines(world, {
      a: { main: '.', args: [...args, '-primary'] },
      b: { main: '.', args },
      c: { main: '.', args },
      writer: httpLoad({
        url: 'http://a:8080/keys/x',
        from: '100ms',
        rate: '5/s',
        requests: (n) => ({ method: 'PUT', body: n }),
      }),
      readers: httpLoad({ url: REPLICAS.map((address) => `http://${address}/keys/x`), from: '100ms', rate: '30/s' }),
    });
  },
  checks: () => [linearizable(register())],
  expect: holds(),
});
