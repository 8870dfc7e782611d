const replyFrom = require('@fastify/reply-from');
const fastify = require('fastify');

const proxy = fastify();
proxy.register(replyFrom, { base: 'http://api', undici: { headersTimeout: 5000, bodyTimeout: 5000 } });
proxy.get('/price', (_request, reply) => {
  reply.from('/price');
});
proxy.listen({ host: '0.0.0.0', port: 80 });
