// A program as the callee. It sends the status before the body.
const values = [];
require('node:http')
  .createServer(async (request, response) => {
    for await (const chunk of request) values.push(String(chunk));
    orrery.publish({ values: [...values] });
    response.flushHeaders();
    setTimeout(() => response.end('done'), 10);
  })
  .listen(80);
