import Fastify from 'fastify';

const app = Fastify({ logger: true });
const body = { type: 'object', required: ['amount'], properties: { amount: { type: 'integer' } } };
let total = 0;

app.post('/add', { schema: { body } }, async (request) => ({ total: (total += request.body.amount) }));
await app.listen({ port: 80, host: '0.0.0.0' });
