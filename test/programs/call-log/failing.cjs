const http = require('node:http');

const get = (path) => new Promise((resolve, reject) => http.get(`http://echo${path}`, resolve).on('error', reject));

async function save() {
  await get('/ok');
  await get('/reset');
}

const mistakes = {
  drops() {
    get('/hang');
    save();
  },
  async exits() {
    await fetch('http://echo:81/').catch(() => process.exit(3));
  },
  async throws() {
    await get('/reset').catch(() => {});
    setTimeout(() => {
      throw new Error('unrelated');
    }, 100);
  },
  idles: () => require('node:net').connect(8, 'echo').resume(),
  streams: () => get('/stream'),
  waits: () => get('/hang'),
};
setTimeout(mistakes[process.argv[2]], 100);
