import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('go');

const FILES = {
  'go.mod': 'module example.com/shop\n\ngo 1.24\n',
  'store/store.go': `package store
    import "net"
    func Ask(address string) { c, _ := net.Dial("tcp", address)
      send(c)
      c.Read(make([]byte, 99)) }
    func send(c net.Conn) { c.Write([]byte("GET / HTTP/1.1\\r\\n\\r\\n")) }`,
  'main.go': `package main
    import ("net"; "os"; "time"; "example.com/shop/store")
    func main() { l, _ := net.Listen("tcp", ":80"); time.Sleep(time.Second)
      if len(os.Args) == 1 { store.Ask("b:80")
        os.Exit(3) }
      c, _ := l.Accept(); c.Read(make([]byte, 99))
      if os.Args[1] != "" { store.Ask(os.Args[1]) }
      c.Write([]byte("HTTP/1.1 204 No Content\\r\\n\\r\\n")); l.Accept() }`,
};

withGo.each(['.', 'main.go'])(
  'the calls and the exit of %s have source lines, also in inlined code, and the run is the same',
  async (main) => {
    const folder = project(FILES);
    const programs = { a: { main }, b: { main, args: ['c:80'] }, c: { main, args: [''] } };
    const { callLog, digest } = await simulate(folder, programs, { explain: true });
    const linesOf = ({ stack }) => stack.map((i) => `${callLog.frames[i].file}:${callLog.frames[i].line}`);
    const [outer, inner] = callLog.calls;
    expect(linesOf(inner)).toEqual(['store/store.go:6', 'store/store.go:4', 'main.go:7']);
    expect(callLog.frames[inner.userFrame].function).toBe('store.send');
    expect([outer.parent, inner.parent]).toEqual([undefined, outer.id]);
    expect(linesOf(callLog.events.find(({ kind }) => kind === 'exit'))).toEqual(['main.go:5']);
    expect((await simulate(folder, programs)).digest).toBe(digest);
  },
  300_000,
);
