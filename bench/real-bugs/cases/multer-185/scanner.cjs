const { request } = require('node:http');
const { json } = require('node:stream/consumers');

const PAGES = ['page-1.txt', 'page-2.txt', 'page-3.txt'];
const headers = { 'content-type': 'multipart/form-data; boundary=part' };
const log = (error) => console.log(error.message);

const partOf = (name) =>
  `--part\r\nContent-Disposition: form-data; name="pages"; filename="${name}"\r\n\r\nThe text of ${name}\r\n`;

async function upload() {
  const response = await new Promise((resolve, reject) => {
    request('http://server/documents', { method: 'POST', headers, signal: AbortSignal.timeout(2000) }, resolve)
      .on('error', reject)
      .end(`${PAGES.map(partOf).join('')}--part--\r\n`);
  });
  if (response.statusCode !== 200) throw new Error(`status ${response.resume().statusCode}`);
  const stored = await json(response);
  if (stored.join() === PAGES.join()) return;
  const problem = stored.toSorted().join() === PAGES.join() ? 'in the wrong order' : 'incompletely';
  orrery.publish({ wrong: `the pages were stored ${problem}: ${stored}` });
}

setInterval(() => orrery.operation({ f: 'upload' }, upload).catch(log), 2000);
