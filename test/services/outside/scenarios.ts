import { finalState, httpStub, smtp } from '../../../entries/programs.ts';

const mail = smtp({ hosts: ['smtp.mail.test'] });
const stub = (once = 'body.meta.order') =>
  httpStub({ hosts: ['*.pay.test'], responses: { 'POST /charges': { once }, 'POST /echo': { body: '{{body}}' } } });
const mailbox = (machines) => [
  finalState('mailbox', () =>
    machines.mail
      .messages()
      .map(({ to, subject, text }) => `${to} ${subject} ${text}`)
      .join('; '),
  ),
];
const paying = (args, once) => () => ({ programs: { pay: stub(once), app: { main: 'pay.mjs', args } } });

export const careless = paying(['https://api.pay.test/charges']);
export const careful = paying(['http://api.pay.test/charges', 'key']);
export const mistyped = paying(['http://pay/charges'], 'body.order');
export const unmatched = paying(['http://pay/refunds/12']);
export const unknown = paying(['http://api.other.test/']);
export const mailing = () => ({ programs: { mail, app: { main: 'mail.mjs' } }, checks: mailbox });
export const malformedSender = () => ({ programs: { mail, app: { main: 'mail.mjs', args: ['a'] } } });
export const go = () => ({
  programs: { mail, pay: stub(), app: { main: '../../go/network', args: ['outside'] } },
  checks: mailbox,
});
