const path = require('node:path');
const grpc = require('@grpc/grpc-js');
const { loadSync } = require('@grpc/proto-loader');

module.exports = grpc.loadPackageDefinition(loadSync(path.join(__dirname, 'stock.proto'), { defaults: true })).Stock;
