/** Runs its first argument at the first boot, and its second after each reboot. It prints what they return. */
import fs from 'node:fs';

const helpers = {
  fs,
  read: (path) => (fs.existsSync(path) ? fs.readFileSync(path, 'latin1') : null),
  sync: (path) => fs.fsyncSync(fs.openSync(path, 'r')),
  sleep: (ms) => new Promise((done) => setTimeout(done, ms)),
  codeOf: (work) =>
    (async () => work())().then(
      () => 'ok',
      (error) => error.code,
    ),
};
const source = process.argv[Date.now() - Date.UTC(2030, 0) < 900 ? 2 : 3];
console.log(JSON.stringify((await new Function(`return ${source}`)()(helpers)) ?? null));
setInterval(() => {}, 60_000);
