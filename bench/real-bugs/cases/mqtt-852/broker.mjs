import { createServer } from 'node:net';
import { Aedes } from 'aedes-1.0.2';

const broker = await Aedes.createBroker();
const billed = new Set();

function bill({ payload }, done) {
  const id = String(payload);
  if (billed.has(id)) orrery.publish({ wrong: `reading ${id} arrived twice` });
  billed.add(id);
  done();
}
broker.subscribe('readings', bill, () => createServer(broker.handle).listen(1883));
