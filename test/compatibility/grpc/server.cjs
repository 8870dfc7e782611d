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
server.bindAsync('0.0.0.0:50051', grpc.ServerCredentials.createInsecure(), (error) => {
  if (error) throw error;
});
