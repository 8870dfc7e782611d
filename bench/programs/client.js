/** Sends requests one at a time over a keep-alive connection. */
import http from 'node:http';

export async function ask(host, port, requests) {
  const agent = new http.Agent({ keepAlive: true });
  for (let i = 0; i < requests; i++)
    await new Promise((answered, failed) => {
      http.get({ host, port, agent }, (response) => response.resume().on('end', answered)).on('error', failed);
    });
  agent.destroy();
}

if (process.env.SERVER !== undefined) await ask(process.env.SERVER, 80, Number(process.env.REQUESTS));
