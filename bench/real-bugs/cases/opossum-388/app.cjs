const { get } = require('node:http');
const { json } = require('node:stream/consumers');
const CircuitBreaker = require('opossum');

async function readProduct(id) {
  const response = await new Promise((resolve, reject) => {
    get(`http://api/products/${id}`, { signal: AbortSignal.timeout(1000) }, resolve).on('error', reject);
  });
  const product = await json(response);
  const { statusCode } = response;
  if (statusCode !== 200) throw Object.assign(new Error(`status ${statusCode}`), { statusCode });
  return product;
}

const breaker = new CircuitBreaker(readProduct, {
  timeout: 1500,
  errorThresholdPercentage: 50,
  resetTimeout: 3000,
  errorFilter: (error) => error.statusCode < 500,
});
const log = (error) => console.log(error.message);

let id = 0;
setInterval(() => orrery.operation({ f: 'read' }, () => breaker.fire(++id)).catch(log), 500);
