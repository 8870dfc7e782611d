/** A client of the Chrome DevTools Protocol. Node 20 has no WebSocket client, so this one frames its messages itself. */
import { EventEmitter, on, once } from 'node:events';
import { get } from 'node:http';

export async function attach(url) {
  const headers = {
    Connection: 'Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': 13,
    'Sec-WebSocket-Key': Buffer.alloc(16).toString('base64'),
  };
  const [, socket] = await once(get(url.replace('ws:', 'http:'), { headers }), 'upgrade');
  const messages = new EventEmitter();
  let bytes = Buffer.alloc(0);
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk) => {
    for (bytes = Buffer.concat([bytes, chunk]); bytes.length >= 10;) {
      const start = { 126: 4, 127: 10 }[bytes[1]] ?? 2;
      const end = start + (start === 2 ? bytes[1] : start === 4 ? bytes.readUInt16BE(2) : bytes.readUInt32BE(6));
      if (bytes.length < end) return;
      const message = JSON.parse(bytes.toString('utf8', start, end));
      bytes = bytes.subarray(end);
      messages.emit(message.method ?? `response ${message.id}`, message.params ?? message.result ?? message.error);
    }
    if (bytes[0] === 0x88) socket.end();
  });
  let id = 0;
  async function send(method, params = {}) {
    const body = Buffer.from(JSON.stringify({ id: ++id, method, params }).padEnd(126));
    socket.write(Buffer.concat([Buffer.from([0x81, 0xfe, body.length >> 8, body.length & 255, 0, 0, 0, 0]), body]));
    return (await once(messages, `response ${id}`))[0];
  }
  const scripts = [];
  messages.on('Debugger.scriptParsed', (script) => scripts.push(script));
  const pauses = on(messages, 'Debugger.paused');
  await send('Debugger.enable');
  void send('Runtime.runIfWaitingForDebugger');
  return {
    send,
    scripts,
    detach: () => socket.end(),
    /** Waits for the next pause, and returns its location and a function that evaluates an expression there. */
    async paused() {
      const [{ callFrameId, location }] = (await pauses.next()).value[0].callFrames;
      const evaluate = async (expression) =>
        (await send('Debugger.evaluateOnCallFrame', { callFrameId, expression, returnByValue: true })).result.value;
      return { location, evaluate };
    },
  };
}
