import { postgres, redis } from '../../../entries/programs.ts';

export const drivers = () => ({
  programs: {
    db: postgres(),
    cache: redis(),
    echo: { main: 'echo.cjs' },
    api: { main: 'api.mts' },
    client: { main: 'client.mjs' },
  },
});

export const checkout = () => ({ programs: { db: postgres(), app: { main: 'checkout.cjs' } } });
