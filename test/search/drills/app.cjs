// A server that echoes lines or streams them, and a client that reconnects.
const net = require('node:net');
const http = require('node:http');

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

const roles = {
  echo: () => net.createServer((socket) => socket.on('error', ignore).pipe(socket)).listen(7),
  call: () => connect(0),
  stream: () => http.createServer((_, response) => response.write('open\n')).listen(80),
  listen: () => http.get('http://server/', (response) => response.on('error', ignore).resume()).on('error', ignore),
};
roles[process.argv[2]]();
