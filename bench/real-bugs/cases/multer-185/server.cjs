const { rm } = require('node:fs/promises');
const { createServer } = require('node:http');
const { tmpdir } = require('node:os');
const multer = require('multer');

const receive = multer({ dest: tmpdir() }).array('pages');

// Responds with the document's table of contents.
createServer((request, response) => {
  receive(request, response, async (error) => {
    if (response.headersSent) return;
    if (error) return response.writeHead(500).end(error.message);
    response.end(JSON.stringify(request.files.map((file) => file.originalname)));
    await Promise.allSettled(request.files.map((file) => rm(file.path)));
  });
}).listen(80);
