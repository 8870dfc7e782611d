const { linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } = require('node:fs');
const { resolve } = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const tar = require('tar');

const log = (error) => console.log(error.message);

function emptyFolder(path) {
  rmSync(path, { recursive: true, force: true });
  mkdirSync(path, { recursive: true });
}

/** Builds a site. A page that has two names is stored once. */
function build(number) {
  const files = { 'about.html': `about ${number}`, 'index.html': `home ${number}`, 'style.css': `style ${number}` };
  emptyFolder('data/site');
  for (const [name, text] of Object.entries(files)) writeFileSync(`data/site/${name}`, text);
  linkSync('data/site/index.html', 'data/site/home.html');
  return { ...files, 'home.html': files['index.html'] };
}

async function backUp(number) {
  const files = build(number);
  await tar.create({ file: 'data/site.tar', cwd: resolve('data'), strict: true }, ['site']);
  emptyFolder('data/restored');
  try {
    tar.extract({ file: 'data/site.tar', cwd: 'data/restored', strict: true, sync: true });
  } catch (error) {
    if (error.code === 'ENOENT') orrery.publish({ wrong: `a backup cannot be restored: ${error.message}` });
    throw error;
  }
  for (const [name, text] of Object.entries(files))
    if (readFileSync(`data/restored/site/${name}`, 'utf8') !== text)
      orrery.publish({ wrong: `${name} differs after a restore` });
}

async function main() {
  for (let number = 1; ; number++) {
    await orrery.operation({ f: 'back up' }, () => backUp(number)).catch(log);
    await sleep(2000);
  }
}

main();
