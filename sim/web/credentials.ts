/** Adds the URLs, headers and bodies of web nodes to the secrets of their run. */
import { RequestSecrets } from '../secrets/credentials.ts';
import { registryOf } from '../secrets/registry.ts';
import type { World } from '../world/world.ts';
import type { Frame } from './frames.ts';
import { Attachment } from '../base/attachment.ts';

/** Most frames have neither the name of a credential nor a long token, and need no closer look. */
const MAY_HAVE_SECRET =
  /pass|pwd|secret|token|auth|cookie|cred|sess|srf|jwt|sig|sid|otp|pin|cv[cv]|card|\w[-_]?key|:\/\/[^\s/]*@|[a-z\d]{16}/i;

function requestOf(frame: Frame): object | [] {
  const url = 'url' in frame ? frame.url : '';
  const headers = 'headers' in frame ? frame.headers : [];
  const body = 'body' in frame ? Buffer.from(frame.body).toString() : '';
  // Binary data has no credentials that a report could show as text.
  const text = body.includes('\uFFFD') ? '' : body;
  if (!MAY_HAVE_SECRET.test(`${url} ${headers.join()} ${text}`)) return [];
  return { url, headers: headers.map(([name, value]) => ({ [name.replace(/^set-/, '')]: value })), body: text };
}

const frames = new Attachment<World, Frame[]>();

function watch(world: World): Frame[] {
  const pending: Frame[] = [];
  const secrets = new RequestSecrets('');
  registryOf(world).watch(() => {
    for (const request of pending.splice(0).flatMap(requestOf)) secrets.pending.push(request);
    return secrets.take();
  });
  return pending;
}

export const noteCredentials = (world: World, frame: Frame): void =>
  void frames.getOrInsertComputed(world, () => watch(world)).push(frame);
