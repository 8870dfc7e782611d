/** Which values of env files are masked, and in which forms. */
import { inspect } from 'node:util';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Mask } from '../../sim/secrets/mask.ts';
import { matcherOf } from '../../sim/faults/inject/step-match.ts';
import { ConfigError } from '../../sim/index.ts';
import { StepWatcher } from '../../sim/world/recording/steps.ts';
import { secretsIn } from '../../programs/secrets/env-text.ts';
import { secretsOfVariables, credentialsInCode } from '../../sim/secrets/credentials.ts';

const maskOf = (text, file = '.env') => new Mask().add(secretsIn(file, text));

test.each([
  ['DB_PASSWORD_PROD=sunflower', 'sunflower'],
  ['ADMIN_PIN=4821', '4821'],
  ['GITHUB_PAT=abcdefg', 'abcdefg'],
  ['ANYTHING=q8Zr2kLp', 'q8Zr2kLp'],
  ['WALLET=ladder mango orbit velvet', 'ladder mango orbit velvet'],
  ['DATABASE_URL=postgres://app:p%40ss.w@db/shop', 'p@ss.w'],
  ['DSN=app:moonlight@tcp(db:3306)/shop', 'moonlight'],
  ['SENTRY=https://0a1b2c3d4e5f@sentry.test/1', '0a1b2c3d4e5f'],
  ['FEED=https://feed.test/v1?format=json&apikey=rainbow', 'rainbow'],
  ['WEBHOOK=https://hooks.test/quiet/door', 'quiet/door'],
  ['STORE=Server=db;Password=rainbow;Pooling=true', 'rainbow'],
  ['ACCOUNT={"auth":{"private_key":"a\\"bcdef"}}', 'a"bcdef'],
  ['API_KEYS=first1,second2', 'second2'],
  ['API_KEY=ab$cd-efgh', 'ab$cd-efgh'],
  ['API_KEY=abc #def', 'abc #def'],
  ['API_KEY="rainbow', '"rainbow'],
  ['API_KEY=rain${bow', 'rain${bow'],
  ['not an assignment\nAPI_KEY=rainbow', 'rainbow'],
])('%j masks %j', (line, secret) => {
  expect(maskOf(line).text(`got <${secret}>`)).toMatch(/^got <\[masked [\w ]+\]>$/);
});

test('ordinary settings stay readable', () => {
  const settings = {
    BCRYPT_SALT: '12',
    MAX_TOKENS: '4096',
    JWT_SECRET_EXPIRES_IN: '3600s',
    TLS_KEY: 'certs/key.pem',
    AUTH_ENABLED: 'true',
    REDIS_KEY_PREFIX: 'post:',
    DB_HOST: 'db',
    DB_PASSWORD: 'postgres',
    NODE_ENV: 'production',
    QUEUE: 'order-events',
    BROKERS: 'kafka-1:9092,kafka-2:9092',
    AUTH_URL: 'http://accounts:8080/api/v1/login',
    REGION: 'eu-central-1',
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
  const text = `${Object.values(settings).join(' ')} a wrong password in production, sunflowers`;
  expect(maskOf(`${lines.join('')}JWT_SECRET=password-in-production\nPW=flower`).text(text)).toBe(text);
});

const base64 = (text, encoding = 'base64') => Buffer.from(text).toString(encoding);
const FORMS = {
  'a URL': encodeURIComponent,
  'a form': (text) => new URLSearchParams({ a: text }).toString(),
  'Basic credentials': (text) => ['a', 'ab', 'abc'].map((user) => base64(`${user}:${text}`)).join(' '),
  'a token': (text) => base64(`{"key":"${text}"}`, 'base64url'),
  hexadecimal: (text) => base64(text, 'hex'),
  'JSON in JSON': (text) => JSON.stringify(JSON.stringify(text)),
  'console.log': (text) => inspect([text, Buffer.from(text)]),
  HTML: (text) => text.replaceAll(/[<>&"']/g, (one) => `&#${one.charCodeAt(0)};`),
  'a TCP segment': (text) => JSON.stringify(base64(text, 'latin1')),
  'a truncated message': (text) => `${text.slice(0, 6)}… ...${text.slice(-5)}`,
  'wrapped lines': (text) => text.replaceAll(/.{5}/g, '$&\n  '),
};

test.each(Object.entries(FORMS))('the output does not depend on a secret in %s', async (_, encode) => {
  const masked = (value) => new Mask().add([{ name: 'KEY', value }]).text(`sent ${encode(value)} again`);
  const secret = fc.stringMatching(/^[a-m]\d[A-Z]$/).map((part) => `${part}<ä" ${part}&%/'\\${part}`);
  const property = fc.property(secret, (value) => masked(value) === masked(`k1Y<ä" k1Y&%/'\\k1Y`));
  await fc.assert(property, { seed: 1, numRuns: 10 });
});

test('different secrets get different masks, even if they start alike or have the same name', () => {
  const mask = maskOf('A_KEY=prefix-00001\nB_KEY=prefix-00002').add(secretsIn('.env.local', 'A_KEY=prefix-00003'));
  expect(mask.text('prefix-00001 prefix-00002 prefix-00003')).toBe('[masked A_KEY] [masked B_KEY] [masked A_KEY 2]');
});

test('a file that is not an env file is one secret', () => {
  expect(maskOf('c2VjcmV0MQ==\n', 'token.txt').text('got c2VjcmV0MQ==')).toBe('got [masked token.txt]');
});

test('a result keeps what replay needs, even if a password is the same word', () => {
  const resultWith = (text) => ({
    status: 'violated',
    schedule: [{ id: 'violated' }],
    verdicts: [{ id: 'not violated', status: 'violated', message: text }],
    operations: [{ output: { id: text } }],
  });
  const given = resultWith('violated');
  expect(maskOf('PASSWORD=violated').data(given)).toEqual(resultWith('[masked PASSWORD]'));
  expect(given).toEqual(resultWith('violated'));
});

test('an error keeps its class', () => {
  const error = maskOf('PASSWORD=rainbow').data(new ConfigError('url', 'a:rainbow', 'a URL'));
  expect(error).toBeInstanceOf(ConfigError);
  expect(inspect(error)).not.toContain('rainbow');
});

test('a step is named with its mask, and a fault can wait for either name', () => {
  const node = { id: 'api', index: 0, status: 'up', phase: '' };
  const mask = maskOf('HOOK=http://hooks.test/quiet-door');
  const steps = [];
  const watcher = new StepWatcher({ now: 0, mask: (data) => mask.data(data) }, (step) => steps.push(step));
  watcher.report(node, { verb: 'sends', name: 'POST /quiet-door' });
  watcher.flush();
  const names = ['POST /quiet-door', 'POST /[masked HOOK secret]', 'POST /other'];
  expect(names.map((sends) => matcherOf({ sends })(steps[0])?.name)).toEqual([names[1], names[1], undefined]);
});

test('a secret in Base64 is masked after the program has decoded it', () => {
  const mask = maskOf(`HEADER=Basic ${base64('ann:Xq7made0up')}\nSIGNING_SECRET=${base64('Zr4made1up')}\n`);
  expect(mask.text('ann sent Xq7made0up and Zr4made1up')).toMatch(/^ann sent \[masked.*\] and \[masked.*\]$/);
});

test('text before a part of a structured secret stays readable', () => {
  const mask = maskOf('user: ann\npassword: Xq7made0up\n', 'login.yml');
  expect(mask.text('the program died: Xq7made0up')).toBe('the program died: [masked login.yml]');
});

test('a secret number is masked in the data of an operation, and not in its time', () => {
  const operationWith = (pin) => ({ invokedAt: 4821, input: { cards: [{ pin, limit: 5000 }] }, output: pin });
  expect(maskOf('PIN=4821').data(operationWith(4821))).toEqual(operationWith('[masked PIN]'));
});

test('the bytes of a secret are masked, as a list and as its text, and other numbers are not', () => {
  const value = 'hostJ8s5Fg37PwEr46';
  const mask = new Mask().add([{ name: 'TOKEN', value }]);
  const bytes = [...Buffer.from(value)];
  const other = bytes.toReversed();
  const masked = '[masked TOKEN]';
  expect(mask.data([bytes, Buffer.from(value), bytes.join(), other])).toEqual([masked, masked, masked, other]);
});

test.each([
  [{ DATABASE_URL: 'postgres://polls:polls@db/polls' }, []],
  [{ POSTGRES_USER: 'polls', POSTGRES_PASSWORD: 'polls' }, []],
  [{ DATABASE_URL: 'postgres://polls:rainbow@db/polls' }, ['rainbow']],
  [{ POSTGRES_USER: 'polls', POSTGRES_PASSWORD: 'rainbow' }, ['rainbow']],
])('the variables %j have the secrets %j', (variables, values) => {
  for (const secrets of [secretsOfVariables(variables), credentialsInCode(JSON.stringify(variables))])
    expect(secrets.map(({ value }) => value)).toEqual(values);
});
