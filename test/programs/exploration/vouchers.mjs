/** Only a user's own steps can know the code. */
import { object, serve, text } from './serve.mjs';

serve({ 'POST /redemptions': [object({ code: text }), ({ body }) => [body.code === 'SPRING' ? 201 : 404]] });
