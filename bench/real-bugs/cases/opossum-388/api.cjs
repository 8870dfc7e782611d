const { createServer } = require('node:http');

// Every fifth product is discontinued.
createServer((request, response) => {
  const id = Number(request.url.split('/').at(-1));
  response.statusCode = id % 5 === 0 ? 404 : 200;
  response.end(JSON.stringify({ id }));
}).listen(80);
