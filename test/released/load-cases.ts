/** Runs of HTTP loads, whose requests each release has recorded in its `loads.json`. */
import { simulate } from '../programs/simulate.ts';

const EXPLORING = { duration: '20s', sequences: 'explore' };

export const LOADS = {
  '0.4.0': { documented: {}, rareDocumentPath: {}, graphql: {} },
  '0.5.0': { random: {}, explored: EXPLORING, rejectedNickname: EXPLORING },
  '0.6.0': { discovered: EXPLORING, mailDomain: EXPLORING, originGuard: EXPLORING },
  '0.7.0': { documented: { duration: '2s' } },
};

/** Returns the requests that the service has received, and the routes that an exploration counts as writes. */
export async function requestsOf(name, options) {
  const { lines, sessions } = await simulate('test/released/loads', `setups.ts#${name}`, options);
  const writes = sessions[0].routes.filter(({ isWrite }) => isWrite && options.sequences === 'explore');
  return { requests: lines('api'), writes: writes.map(({ route }) => route) };
}
