/** A program sees the whole project, and so also a `.env` that its container does not have. */
import { posix } from 'node:path';
import picomatch from 'picomatch/posix.js';
import { at, formatList, listAt, textAt } from '../design/import/base/data.ts';
import { buildContext } from '../design/import/compose/project-files.ts';
import { isInside } from '../programs/os/base/host-paths.ts';
import { literalVariablesIn } from '../programs/secrets/env-text.ts';
import type { Draft } from './draft.ts';
import type { Container } from './model.ts';

/** The patterns of a `.dockerignore` start at the build context, also match a file's folders, and the last match decides. */
function isIgnored(path: string, patterns: string): boolean {
  let isLeftOut = false;
  for (const line of patterns.split('\n').map((one) => one.trim())) {
    const pattern = posix.join('/', line.replace(/^!/, ''), '.').slice(1);
    if (line.startsWith('#') || pattern === '') continue;
    if (picomatch([pattern, `${pattern}/**`], { dot: true, nobrace: true, noextglob: true })(path))
      isLeftOut = !line.startsWith('!');
  }
  return isLeftOut;
}

/** Names the variables that a program in `folder` would get only here, if it loads `.env`. */
export function noteUnbuiltDotenv(plan: Draft, container: Container, folder: string): void {
  const { name, service } = container;
  const path = `${folder}/.env`;
  const text = at(service, 'build') === undefined ? undefined : plan.files.read(path);
  if (text === undefined) return;
  const image = plan.imageOf(container);
  const context = buildContext(service);
  const source = image.sourcesOf(posix.join(image.workdir, '.env')).find((one) => plan.files.read(one) !== undefined);
  const isMounted = listAt(service, 'volumes')
    .map((one) => textAt(one, 'source'))
    .some((one) => one !== '' && isInside(source ?? path, one));
  const ignored = plan.files.read(`${context}/.dockerignore`) ?? '';
  const hasFile = isMounted || (source !== undefined && !isIgnored(posix.relative(context, source), ignored));
  const extra = [...literalVariablesIn(text).keys()].filter((key) => !Object.hasOwn(image.env, key));
  if (!hasFile && extra.length > 0)
    plan.note(name, `its image lacks .env, but here the program can load it, and get ${formatList(extra, 6)}.`);
}
