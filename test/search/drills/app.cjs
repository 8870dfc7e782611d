// A server that echoes lines or streams them, a client that reconnects, a proxy with a pool, and programs that write files.
const fs = require('node:fs');
const net = require('node:net');
const http = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');

const ignore = () => {};

function connect(failures) {
  if (failures === 40) orrery.publish({ outOfRetries: true });
  const socket = net.connect({ port: 7, host: 'server', noDelay: true }).on('error', ignore);
  let [phase, timer] = ['connecting'];
  socket.on('connect', () => {
    phase = 'greeting';
    socket.write('hello\n');
  });
  socket.once('data', () => {
    phase = 'ready';
    timer = setInterval(() => socket.write('work\n'), 200);
  });
  socket.on('close', () => {
    clearInterval(timer);
    if (phase === 'greeting') orrery.publish({ lostGreeting: true });
    setTimeout(connect, 100, phase === 'connecting' ? failures + 1 : 0);
  });
}

function proxy() {
  const agent = new http.Agent({ keepAlive: true, maxSockets: 5 });
  const seen = new WeakSet();
  let mostWaitingAtClose = 0;
  const onClose = () => {
    mostWaitingAtClose = Math.max(mostWaitingAtClose, Object.values(agent.requests).flat().length);
    orrery.publish({ mostWaitingAtClose });
  };
  const forward = (_, response) =>
    http
      .get('http://server/', { agent }, (answer) => answer.pipe(response))
      .on('socket', (socket) => seen.has(socket) || seen.add(socket.on('close', onClose)))
      .on('error', () => response.end());
  http.createServer(forward).listen(80);
}

function save() {
  if (fs.existsSync('state') && fs.statSync('state').size === 0) fs.writeFileSync('torn', 'yes');
  setInterval(() => fs.writeFile('state', 'value', ignore), 100);
}

/** After six seconds of uptime, it replaces its log in two steps. */
function compact() {
  setInterval(() => fs.appendFile('log', 'x', ignore), 500);
  setTimeout(() => fs.rename('log', 'old', () => fs.writeFile('log', 'x', ignore)), 6_250);
}

/** Each request takes a lock file. Two waiters can both remove an expired one. */
function locking() {
  const { open, stat, unlink } = fs.promises;
  let holders = 0;
  const serve = async (_, response) => {
    let file;
    while (!(file = await open('lock', 'wx').catch(ignore))) {
      const age = Date.now() - (await stat('lock').catch(ignore))?.mtimeMs;
      await (age > 1_500 ? unlink('lock').catch(ignore) : sleep(80));
    }
    if (++holders > 1) console.log('two holders');
    await sleep(20);
    holders--;
    await Promise.all([file.close(), unlink('lock').catch(ignore)]);
    response.end();
  };
  http.createServer(serve).listen(80);
}

/** Publishes how often in a row one call has failed, while the other calls to the same server succeeded. */
async function deliver() {
  const succeeds = (path) =>
    fetch(`http://server/${path}`)
      .then((response) => response.text())
      .catch(ignore);
  let failures = 0;
  let mostFailures = 0;
  for (;;) {
    const isHealthy = (await succeeds('health')) && (await succeeds('jobs'));
    failures = isHealthy && !(await succeeds('deliveries')) ? failures + 1 : 0;
    mostFailures = Math.max(mostFailures, failures);
    orrery.publish({ mostFailures });
    await sleep(300);
  }
}

/** Sends a command twice a second, with a timeout that the response clears. */
function poll(port, command) {
  const socket = net.connect(port, 'server').on('error', ignore).setMaxListeners(0);
  setInterval(() => {
    const timeout = setTimeout(ignore, 2_000);
    socket.once('data', () => clearTimeout(timeout)).write(`${command}\r\n`);
  }, 500);
}

function receive() {
  const headers = { 'x-amz-target': 'AmazonSQS.ReceiveMessage', 'content-type': 'application/x-amz-json-1.0' };
  const body = JSON.stringify({ QueueUrl: 'http://server/000000000000/jobs', VisibilityTimeout: 9 });
  http.request('http://server/', { method: 'POST', headers, agent: false }).on('error', ignore).end(body);
}

const roles = {
  ping: () => poll(7, 'ping'),
  renew: () => poll(6379, 'SET lock owner EX 7'),
  receive: () => setInterval(receive, 2_000),
  deliver,
  locking,
  compact,
  proxy,
  save,
  respond: () => http.createServer((_, response) => response.end('ok')).listen(80),
  echo: () => net.createServer((socket) => socket.on('error', ignore).pipe(socket)).listen(7),
  call: () => connect(0),
  stream: () => http.createServer((_, response) => response.write('open\n')).listen(80),
  listen: () => http.get('http://server/', (response) => response.on('error', ignore).resume()).on('error', ignore),
};
roles[process.argv[2]]();
