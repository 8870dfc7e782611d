const grpc = require('@grpc/grpc-js');
const Stock = require('./service.cjs');

const server = new grpc.Server();
server.addService(Stock.service, {
  Count({ request, metadata }, done) {
    if (request.name === 'coffee')
      done({ code: grpc.status.NOT_FOUND, details: `no coffee for ${metadata.get('user')}` });
    else done(null, { ...request, amount: 7 });
  },
  Stall(call) {
    console.log('caller', call.getAuthContext().sslPeerCertificate?.subject.CN ?? 'unknown');
    call.on('cancelled', () => console.log('cancelled'));
  },
  Watch(call) {
    let amount = 0;
    const timer = setInterval(() => (++amount > call.request.amount ? call.end() : call.write({ amount })), 10);
    call.on('close', () => clearInterval(timer));
  },
  Total(call, done) {
    let amount = 0;
    call.on('data', (item) => (amount += item.amount)).on('end', () => done(null, { amount }));
  },
  Double(call) {
    call.on('data', (item) => call.write({ amount: 2 * item.amount })).on('end', () => call.end());
  },
});
const { CA, CERT, KEY } = process.env;
const credentials = CA
  ? grpc.ServerCredentials.createSsl(
      Buffer.from(CA),
      [{ cert_chain: Buffer.from(CERT), private_key: Buffer.from(KEY) }],
      true,
    )
  : grpc.ServerCredentials.createInsecure();
server.bindAsync('0.0.0.0:50051', credentials, (error) => {
  if (error) throw error;
});
