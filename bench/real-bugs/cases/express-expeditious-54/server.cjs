const { setTimeout: sleep } = require('node:timers/promises');
const express = require('express');
const expeditious = require('express-expeditious');

const app = express();
const cache = expeditious({ namespace: 'reports', defaultTtl: '5 seconds' });

// A client cannot tell an empty response from a server that has died, so the server checks what it sent.
app.use(({ socket, url }, _response, next) => {
  socket.once('finish', () => {
    if (socket.bytesWritten === 0 && !socket.readableEnded)
      orrery.publish({ wrong: `a request got an empty response: ${url}` });
  });
  next();
});

app.get('/reports/:name', cache, async (request, response) => {
  await sleep(100);
  response.json({ name: request.params.name });
});

app.listen(80);
