const host = new URL(process.env.DATABASE_URL).host;
require('node:http')
  .createServer((_request, response) => response.end(host))
  .listen(4000);
