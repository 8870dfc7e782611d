/**
 * The loader of a report. It decompresses the main script and runs it. The Content Security Policy lists the hashes of
 * both.
 */
import { textOf } from './unpack.ts';

async function load(): Promise<void> {
  const packed = document.getElementById('page-script');
  if (packed === null) return;
  const script = document.createElement('script');
  script.textContent = await textOf(packed);
  document.body.append(script);
}

void load();
