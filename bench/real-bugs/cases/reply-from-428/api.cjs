const { createServer } = require('node:http');

createServer((_request, response) => setTimeout(() => response.end(JSON.stringify({ price: 42 })), 20)).listen(80);
