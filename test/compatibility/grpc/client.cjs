const { randomBytes } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const grpc = require('@grpc/grpc-js');
const Stock = require('./service.cjs');

const [ca, key, cert] = ['CA', 'KEY', 'CERT'].map((name) => process.env[name] && Buffer.from(process.env[name]));
const credentials = ca ? grpc.credentials.createSsl(ca, key, cert) : grpc.credentials.createInsecure();
const client = new Stock('server:50051', credentials);
const call = (method, ...args) =>
  new Promise((resolve) => client[method](...args, (error, item) => resolve(error ?? item)));
const amountsOf = async (stream) => (await stream.toArray()).map(({ amount }) => amount).join(' ');

async function main() {
  const first = await call('Count', { name: 'tea' });
  if (first instanceof Error) return console.log('rejected', grpc.status[first.code]);
  console.log('unary', first.amount);
  const metadata = new grpc.Metadata();
  metadata.set('user', 'ada');
  console.log('error', (await call('Count', { name: 'coffee' }, metadata)).message);
  console.log('server stream', await amountsOf(client.Watch({ amount: 3 })));
  const total = await new Promise((resolve) => {
    const upload = client.Total((error, item) => resolve(error ?? item.amount));
    for (const amount of [1, 2, 3]) upload.write({ amount });
    upload.end();
  });
  console.log('client stream', total);
  const both = client.Double();
  for (const amount of [1, 2, 3]) both.write({ amount });
  console.log('bidirectional', await amountsOf(both.end()));
  const start = Date.now();
  const late = await call('Stall', {}, { deadline: start + 200 });
  console.log('deadline', grpc.status[late.code], Math.round((Date.now() - start) / 10) * 10);
  const photo = randomBytes(1_000_000);
  console.log('large', photo.equals((await call('Count', { photo })).photo));

  // The server crashes during this stream.
  await sleep(1900 - process.uptime() * 1000);
  const watch = amountsOf(client.Watch({ amount: 1000 })).catch((error) => grpc.status[error.code]);
  await sleep(1300);
  await call('Count', { name: 'tea' });
  console.log('interrupted', await watch);
  console.log('reconnected', (await call('Count', { name: 'tea' }, new grpc.Metadata({ waitForReady: true }))).amount);
}

main();
