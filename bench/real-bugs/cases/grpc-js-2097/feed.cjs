const { Server, ServerCredentials } = require('@grpc/grpc-js');
const service = require('./service.cjs');

const server = new Server();
server.addService(service, {
  watch(call) {
    call.on('data', ({ product }) => call.write({ product, price: 42 }));
    call.on('end', () => call.end());
  },
});
server.bindAsync('0.0.0.0:50051', ServerCredentials.createInsecure(), () => server.start());
