/** `orrery open` and `orrery playground`: the files that they write, and the input that they reject. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { main } from '../../cli/main.ts';
import { ExitCode } from '../../cli/host/exit-codes.ts';
import { temporaryFolder } from '../support/folders.ts';

const scratch = temporaryFolder('open');

async function orrery(...argv: string[]): Promise<{ code: ExitCode; out: string[]; err: string[] }> {
  const out: string[] = [];
  const err: string[] = [];
  const terminal = { out: (text: string) => out.push(text), err: (text: string) => err.push(text), colour: false };
  return { code: await main(argv, terminal), out, err };
}

const designsIn = (page: string): readonly { file: string; name: string; text: string }[] =>
  JSON.parse(/id="documents">(.*?)<\/script>/s.exec(readFileSync(page, 'utf8'))?.[1] ?? 'null');

test('open writes one HTML file and prints its path @slow', async () => {
  const out = join(scratch, 'pages');
  const told = await orrery('open', 'examples/designs/retries.yaml', 'examples/designs/bookshop.yaml', '--out', out);
  expect(told).toEqual({ code: ExitCode.asExpected, out: [join(out, 'retries.html')], err: [] });
  expect(readdirSync(out)).toEqual(['retries.html']);
  expect(designsIn(join(out, 'retries.html')).map(({ file }) => file)).toEqual(['retries.yaml', 'bookshop.yaml']);
});

test('open accepts an invalid design, with a warning', async () => {
  const file = join(scratch, 'Half Done.yaml');
  writeFileSync(file, 'question: </script> What?\ncomponents: { a: { type: sever } }\n');
  const { code, err } = await orrery('open', file, '--out', scratch);
  expect([code, err]).toEqual([
    ExitCode.asExpected,
    ['warning: Half Done.yaml has 1 problem; the workbench shows where'],
  ]);
  expect(designsIn(join(scratch, 'half-done.html'))[0]?.text).toBe(readFileSync(file, 'utf8'));
});

test('open rejects a file that is not YAML, and writes nothing', async () => {
  const out = join(scratch, 'none');
  const { code, err } = await orrery('open', 'examples/designs/retries.yaml', 'README.md', '--out', out);
  expect([code, err]).toEqual([ExitCode.usage, [expect.stringContaining('"README.md", expected a YAML design')]]);
  expect(existsSync(out)).toBe(false);
});

test('playground writes a gallery of the bundled incidents and designs, with a distinct link for each @slow', async () => {
  const folder = join(scratch, 'public');
  const { code, out } = await orrery('playground', folder, '--no-scenarios');
  expect([code, out]).toEqual([ExitCode.asExpected, [join(folder, 'index.html')]]);
  const files = ['examples/incidents', 'examples/classics', 'examples/designs']
    .flatMap((from) => readdirSync(from).sort())
    .filter((file) => file.endsWith('.yaml'));
  expect(designsIn(join(folder, 'index.html')).map(({ file }) => file)).toEqual(files);
  const page = readFileSync(join(folder, 'index.html'), 'utf8');
  expect(new Set(page.match(/<h3><a href="#[^"]+"/g)).size).toBe(files.length);
  expect(page).not.toContain('scenarios/index.html');
});

test('the gallery escapes the header of a design, and lists an invalid design', async () => {
  const from = mkdtempSync(join(scratch, 'own-'));
  writeFileSync(join(from, 'a.yaml'), '# <img src=a>\n# Source: <img src=b>\n# Fix: -p "a=<img src=c>"\n');
  writeFileSync(join(from, 'b.yaml'), 'question: <img src=d>\ncomponents: [');
  await orrery('playground', join(from, 'out'), '--from', from, '--no-scenarios');
  const [gallery] = /<div id="gallery">.*?<div id="bench">/s.exec(readFileSync(join(from, 'out/index.html'), 'utf8'));
  expect(gallery).not.toContain('<img');
  expect(gallery.match(/<li>/g)).toHaveLength(2);
});
