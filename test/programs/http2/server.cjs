/** Answers each request after a moment, with HTTP/2 or HTTP/1.1 if it has a certificate. */
const http2 = require('node:http2');

const { CERT: cert, KEY: key } = process.env;
const server = cert ? http2.createSecureServer({ cert, key, allowHTTP1: true }) : http2.createServer();
server.on('request', (request, response) => setTimeout(() => response.end(request.httpVersion), 5)).listen(8080);
