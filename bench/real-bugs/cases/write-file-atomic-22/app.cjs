const { readFile } = require('node:fs/promises');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const writeFileAtomic = promisify(require('write-file-atomic'));

const FILE = 'settings.json';
const settings = { revision: 0 };

function set(name, value) {
  settings[name] = value;
  settings.revision++;
  return writeFileAtomic(FILE, JSON.stringify(settings));
}

async function resize(width, height) {
  await Promise.all([set('width', width), set('height', height)]);
  const { revision } = JSON.parse(await readFile(FILE, 'utf8'));
  if (revision < settings.revision)
    orrery.publish({ wrong: `the file has revision ${revision} after ${settings.revision} was saved` });
}

async function main() {
  for (let size = 100; ; size++) {
    await sleep(500);
    await orrery.operation({ f: 'resize' }, () => resize(2 * size, size)).catch((error) => console.log(error.message));
  }
}
void main();
