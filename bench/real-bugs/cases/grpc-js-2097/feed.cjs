const { Server, ServerCredentials } = require('@grpc/grpc-js');
const service = require('./service.cjs');

const server = new Server();
server.addService(service, {
  watch(call) {
    const timer = setInterval(() => call.write({ price: 42 }), 1000);
    call.on('cancelled', () => clearInterval(timer));
  },
});
server.bindAsync('0.0.0.0:50051', ServerCredentials.createInsecure(), () => server.start());
