/** A client of the Chrome DevTools Protocol. */
import { EventEmitter, on, once } from 'node:events';

export async function attach(url) {
  const socket = new WebSocket(url);
  await once(socket, 'open');
  const messages = new EventEmitter();
  socket.addEventListener('message', ({ data }) => {
    const message = JSON.parse(data);
    messages.emit(message.method ?? `response ${message.id}`, message.params ?? message.result ?? message.error);
  });
  let id = 0;
  async function send(method, params = {}) {
    socket.send(JSON.stringify({ id: ++id, method, params }));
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
    detach: () => socket.close(),
    /** Waits for the next pause, and returns its location and a function that evaluates an expression there. */
    async paused() {
      const [{ callFrameId, location }] = (await pauses.next()).value[0].callFrames;
      const evaluate = async (expression) =>
        (await send('Debugger.evaluateOnCallFrame', { callFrameId, expression, returnByValue: true })).result.value;
      return { location, evaluate };
    },
  };
}
