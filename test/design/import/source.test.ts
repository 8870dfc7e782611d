/** The importer finds calls and the direction of messages in source code. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { runDesign, statuses } from '../../support/run-design.ts';
import { compose, deployment, imported, manifests, object, service } from './imported.ts';

const PUBLIC = { ports: ['80:80'] };
const SHOP = compose({ shop: { build: 'shop', ...PUBLIC }, cart: { build: 'cart' }, audit: {} });
const callsOfShop = (files, source = SHOP) => Object.keys(imported(source, files).components.shop.calls ?? {});

test.each([
  ['main.go', 'resp, err := http.Get("http://cart:8080/items")'],
  ['main.go', 'conn, err := grpc.Dial("cart:50051", opts...)'],
  ['main.go', 'conn, err := registry.NewClient("srv-cart")'],
  ['main.go', 'url := fmt.Sprintf("http://cart%s/items", domain)'],
  ['app.py', "CART = os.getenv('CART_HOST', 'cart')"],
  ['app.py', 'store = Store(host="cart", db=0)'],
  ['app.js', "const where = process.env.CART_HOST || 'cart';"],
  ['app.ts', 'fetch(`http://cart/items/${id}`)'],
  ['Carts.java', '@FeignClient(name = "cart")'],
  ['Program.cs', 'Open("Server=cart;Username=me");'],
  ['application.properties', 'cart.url=http://${cart.host:cart}:8080'],
  ['application.yml', '    serviceId: cart'],
  ['appsettings.json', '  "CartUrl": "http://cart",'],
])('a call is found in %s: %s', (file, line) => {
  const { components, text } = imported(SHOP, { [`shop/${file}`]: `\r\n${line}\r\n` });
  expect(Object.keys(components.shop.calls)).toEqual(['cart']);
  expect(text).toContain(`shop/${file}:2`);
});

test.each([
  ['app.js', '// fetch("http://cart")'],
  ['app.js', 'const cart = require("cart");'],
  ['app.js', 'console.log("calling http://cart");'],
  ['app.js', 'res.render("cart", { items: session["cart"] });'],
  ['app.js', 'if (host === "cart") return;'],
  ['app.js', `fetch("http://cart");${' '.repeat(500)}`],
  ['main.go', 'id := r.URL.Query().Get("cart")'],
  ['main.go', 'items := client.Database("shop").Collection("cart")'],
  ...['app.test.js', 'tests/app.js', 'node_modules/x/app.js', 'docs/app.js', 'README.md'].map((file) => [
    file,
    'fetch("http://cart")',
  ]),
  ['binary.js', '\0fetch("http://cart")'],
])('no call is found in %s: %s', (file, line) => {
  expect(callsOfShop({ [`shop/${file}`]: line, 'shop/other.js': '' })).toEqual([]);
});

test('a variable of the deployment overrides the default in the code', () => {
  const source = compose({ shop: { build: 'shop', environment: ['CART_HOST=audit'] }, cart: {}, audit: {} });
  expect(callsOfShop({ 'shop/app.py': "getenv('CART_HOST', 'cart')" }, source)).toEqual(['audit']);
});

test('a context that builds several programs is divided by Dockerfile, name and command', () => {
  const { edges } = imported(
    compose({
      shop: { build: { context: '.', dockerfile: 'apps/first/Dockerfile' }, ...PUBLIC },
      cart: { build: '.', command: 'serve' },
      stock: { build: '.', command: '/bin/inventory' },
      prices: { build: '.', command: 'serve --all' },
    }),
    {
      'apps/first/main.go': 'Dial("cart:80")',
      'cmd/cart-service/main.go': 'Dial("stock:80")',
      'cmd/inventory/main.go': 'Dial("prices:80")',
      'tools/check.go': 'Dial("shop:80")',
    },
  );
  expect(edges).toEqual(['cart > stock', 'shop > cart', 'stock > prices', 'users > shop']);
});

test('source folders are matched to workloads, and show which entries of a shared ConfigMap each uses', () => {
  const envFrom = [{ configMapRef: { name: 'all' } }];
  const { edges, warnings } = imported(
    manifests(
      object('ConfigMap', 'all', { data: { CART_ADDR: 'cart:80', STOCK_ADDR: 'stock:80' } }),
      [deployment('web', { envFrom }), service('web', { type: 'LoadBalancer' })],
      [deployment('cart', { envFrom, image: 'example/shop_basket' }), service('cart')],
      [deployment('stock', { envFrom }), service('stock')],
    ),
    { 'src/web/app.py': '', 'src/basket/app.py': 'get(environ["STOCK_ADDR"])' },
    { sourceFolders: ['src'] },
  );
  expect(edges).toEqual(['cart > stock', 'users > web', 'web > cart', 'web > stock']);
  expect(warnings).toContainEqual(expect.stringContaining('found for stock'));
});

test('files beyond the limit cause a warning', () => {
  const files = Object.fromEntries(Array.from({ length: 2_001 }, (_, i) => [`shop/f${i}.js`, '']));
  expect(imported(SHOP, files).warnings).toContainEqual(expect.stringContaining('2001'));
});

const client = (name, rest = {}) => ({ build: name, environment: ['BROKER=mq:9092'], ...rest });

test('code shows who consumes: a server that consumes is split, and topics select the producers', () => {
  const { edges, text } = imported(
    compose({
      shop: client('shop', { ...PUBLIC, depends_on: ['billing', 'stock'] }),
      stock: client('stock'),
      billing: client('billing'),
      mailer: client('mailer'),
      mq: { image: 'apache/kafka' },
    }),
    {
      'shop/Shop.java': 'kafkaTemplate.send("orders", order);',
      'stock/stock.py': 'import kafka\nproducer.send("refills", item)',
      'billing/Billing.java': '@KafkaListener(topics = "orders")',
      'mailer/mailer.py': 'import kafka\nconsumer.subscribe(["refills"])',
    },
  );
  expect(edges).toEqual([
    'mq-billing > billing-consumer',
    'mq-mailer > mailer',
    'shop > billing',
    'shop > mq-billing',
    'shop > stock',
    'stock > mq-mailer',
    'users > shop',
  ]);
  expect(text).toContain('mailer/mailer.py:2');
});

test('`subscribe` in a file without a client library is not a consumer', () => {
  const source = compose({ shop: client('shop', PUBLIC), mq: { image: 'rabbitmq' } });
  expect(imported(source, { 'shop/view.ts': 'clicks.subscribe(show)' }).names).toEqual(['mq', 'shop', 'users']);
});

test('two consumers that publish to each other keep the message that is nearer to the users', () => {
  const relay = (from, to) => `import kafka\nconsumer.subscribe("${from}")\nproducer.send("${to}")`;
  const { edges, text } = imported(
    compose({ a: client('a'), b: client('b'), shop: client('shop', PUBLIC), mq: { image: 'redpanda' } }),
    { 'shop/x.py': 'import kafka\nproducer.send("one")', 'a/x.py': relay('one', 'two'), 'b/x.py': relay('two', 'one') },
  );
  expect(edges).toEqual(['a > mq-b', 'mq-a > a', 'mq-b > b', 'shop > mq-a', 'users > shop']);
  expect(new Set(Object.values(statuses(runDesign(text.replace('40s', '4s')))))).toEqual(new Set(['held']));
});

test.each([
  ['nats', 'b', ['mq-worker-a', 'mq-worker-b']],
  ['kafka', 'a', ['mq', 'mq']],
  ['rabbitmq', 'b', ['mq', 'mq']],
])('on %s, workers of the groups a and %s consume %j', (image, group, queues) => {
  const worker = (id) => ({ image: 'jobs', depends_on: ['mq'], environment: { KAFKA_GROUP_ID: id } });
  const { components } = imported(
    compose({
      web: { ...PUBLIC, depends_on: ['mq'] },
      'worker-a': worker('a'),
      'worker-b': worker(group),
      mq: { image },
    }),
  );
  expect([components['worker-a'].queue, components['worker-b'].queue]).toEqual(queues);
  expect(Object.keys(components.web.calls)).toEqual([...new Set(queues)]);
});

test('a Kafka with two consumer groups is one log, whose groups each get every message', () => {
  const { components, text } = imported(
    readFileSync('test/fixtures/designs/production/two-groups.compose.yaml', 'utf8'),
  );
  const consumer = { type: 'log processor', source: 'kafka' };
  expect(components).toMatchObject({
    kafka: { type: 'kafka' },
    'billing-consumer': consumer,
    'mail-consumer': consumer,
  });
  expect(Object.keys(components.api.calls)).toEqual(['kafka']);
  const result = runDesign(text.replace('40s', '6s'));
  expect([result.status, result.diagnostics.filter(({ code }) => code !== 'short-run')]).toEqual(['held', []]);
});

test('a start-up probe gives the start-up time, and delays the liveness probe', () => {
  const startupProbe = { initialDelaySeconds: 20, periodSeconds: 5 };
  const { components } = imported(manifests(deployment('web', { startupProbe, livenessProbe: { periodSeconds: 2 } })));
  expect(components.web).toMatchObject({ 'startup time': '25s', 'liveness probe': { 'initial delay': '25s' } });
});
