/** Runs code on top of whatever another thread is executing. The inspector can interrupt even an endless loop. */

interface Evaluated {
  readonly result?: { readonly value?: unknown };
}

/**
 * Returns the value of an expression in the thread `threadId`, or undefined if that does not respond within `timeoutMs`, as in
 * native code. The session ends with the call, because an open one would delay the exit of the process.
 */
export async function evaluateInThread(threadId: number, expression: string, timeoutMs: number): Promise<unknown> {
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  if (process.getBuiltinModule('node:worker_threads').isMainThread) session.connect();
  else session.connectToMainThread();

  const { promise, resolve } = Promise.withResolvers<Evaluated | undefined>();
  const timer = setTimeout(() => resolve(undefined), timeoutMs);
  const request = { id: 1, method: 'Runtime.evaluate', params: { expression, returnByValue: true } };
  if (threadId === 0) {
    session.post(request.method, request.params, (_, evaluated) => resolve(evaluated));
  } else {
    session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => resolve(JSON.parse(params.message).result));
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
      if (workerInfo.title.startsWith(`[worker ${threadId}]`))
        session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify(request) });
    });
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }
  const evaluated = await promise;

  clearTimeout(timer);
  session.disconnect();
  return evaluated?.result?.value;
}
