import { httpLoad } from '../../../entries/programs.ts';
import { goodputRecovers, latencySlo } from '../../../sim/index.ts';

const programs = {
  store: { main: 'app.cjs', args: ['store'] },
  users: httpLoad({ url: 'http://store/add', rate: '10/s', until: '4s' }),
};

export const load = () => ({ programs });
export const loadWithSlo = () => ({ programs, checks: [latencySlo({ within: '10ms' })] });
export const loadWithGoodput = () => ({ programs, checks: [goodputRecovers({ within: '1s' })] });

export const rareLoad = () => ({
  programs: { ...programs, users: httpLoad({ url: 'http://store/add', rate: '2/s' }) },
});
