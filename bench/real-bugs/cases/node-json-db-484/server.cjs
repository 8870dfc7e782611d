const { createServer } = require('node:http');
const { Config, JsonDB } = require('node-json-db');

const db = new JsonDB(new Config('data/shop', true, false, '/', true));
// Only the orders of this process are checked, because the package does not promise to survive a power failure.
const acknowledged = [];

async function order(id) {
  await db.push(`/orders/${id}`, { item: 'tea' });
  acknowledged.push(id);
  const expected = [...acknowledged];
  const orders = await db.getData('/orders');
  const lost = expected.find((one) => !(one in orders));
  if (lost) orrery.publish({ wrong: `an acknowledged order is missing: ${lost}` });
}

createServer((request, response) => {
  order(request.url.split('/').at(-1)).then(
    () => response.end(),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(80);
