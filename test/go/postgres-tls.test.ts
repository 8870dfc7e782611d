import { resolve } from 'node:path';
import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('go');

const CLIENT = String.raw`package main

import ("fmt"; "net"; "os"; "time")

func main() {
	time.Sleep(time.Second)
	server, _ := net.Dial("tcp", "db:5432")
	server.Write([]byte{0, 0, 0, 8, 4, 210, 22, 47})
	response := make([]byte, 1)
	server.Read(response)
	fmt.Println(string(response))
	if os.Args[1] == "prefer" {
		server.Write([]byte("\x00\x00\x00\x17\x00\x03\x00\x00user\x00postgres\x00\x00"))
		server.Read(response)
	}
}`;

withGo(
  'PostgreSQL declines TLS for Go, and warns only about a client that gives up',
  async () => {
    const folder = project({
      'go.mod': 'module client\n\ngo 1.24\n',
      'main.go': CLIENT,
      'all.mjs': `import { postgres } from ${JSON.stringify(resolve('entries/programs.ts'))};
      const client = (mode) => ({ main: 'main.go', args: [mode] });
      export const all = () => ({ programs: { db: postgres(), a: client('prefer'), b: client('require') }, checks: [] });`,
    });
    const { lines, verdicts } = await simulate(folder, 'all.mjs#all', { duration: '2s' });
    expect([lines('a'), lines('b')]).toEqual([['N'], ['N']]);
    expect(verdicts.filter(({ reason }) => reason === 'tls-required')).toMatchObject([{ scope: 'b' }]);
  },
  300_000,
);
