const { readFileSync, rmSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { DownloaderHelper } = require('node-downloader-helper');
const FILE = require('./file.cjs');

const log = (error) => console.log(error.message);

async function download(fileName) {
  const options = { fileName, override: true, timeout: 1000, retry: { maxRetries: 5, delay: 500 } };
  const downloader = new DownloaderHelper('http://mirror/update.txt', tmpdir(), options);
  const { filePath, incomplete } = await new Promise((resolve, reject) => {
    downloader.on('end', resolve).on('error', reject);
    // A retry cannot repair a failed write to the disk.
    downloader.on('retry', (_attempt, _options, error) => ['ENOSPC', 'EIO'].includes(error?.code) && reject(error));
    downloader.start().catch(reject);
  });
  const text = readFileSync(filePath, 'utf8');
  rmSync(filePath);
  if (incomplete) throw new Error('the download is incomplete');
  if (text !== FILE)
    orrery.publish({ wrong: `a complete download is damaged: ${text.length} bytes of ${FILE.length}` });
}

let number = 0;
setInterval(() => orrery.operation({ f: 'download' }, () => download(`update-${++number}.txt`)).catch(log), 2000);
