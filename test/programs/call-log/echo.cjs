require('node:http')
  .createServer((request, response) => {
    if (request.url === '/reset') request.socket.resetAndDestroy();
    else if (request.url === '/stream') response.write('first');
    else if (request.url !== '/hang') response.end('ok');
  })
  .listen(80);
require('node:net')
  .createServer((socket) => socket.pipe(socket))
  .listen(7);
require('node:net')
  .createServer((socket) => setTimeout(() => socket.resetAndDestroy(), 100))
  .listen(8);
