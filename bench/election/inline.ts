import { asyncNodes } from '../../sim/index.ts';
import { election, IDS } from './checks.ts';
import peer from './peer.ts';

export default election('inline', (world) => asyncNodes(world, 'peer', IDS, peer));
