/** Orrery's changes to popular packages. The packages here only have the declarations that the changes rely on. */
import { expect } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';
import { temporaryFolders } from '../support/folders.ts';

const project = temporaryFolders('go');

withGo(
  "the host computes Go's password hashes, and leaves unusual input to the package",
  async () => {
    const folder = project({
      'go.mod': 'module golang.org/x/crypto\n\ngo 1.24\n',
      'bcrypt/bcrypt.go': `package bcrypt
        import ("crypto/rand"; "encoding/base64"; "io")
        const maxSaltSize, maxCryptedHashSize = 16, 23
        var radix = base64.NewEncoding("./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789").WithPadding(-1)
        func base64Encode(b []byte) []byte { return radix.AppendEncode(nil, b) }
        func base64Decode(b []byte) ([]byte, error) { return radix.AppendDecode(nil, b) }
        const MinCost = 4
        func Salt(password ...byte) []byte { const cost = 10; var p struct{ cost byte }; p.cost = cost; unencodedSalt := make([]byte, 16); io.ReadFull(rand.Reader, unencodedSalt); return append(unencodedSalt, p.cost) }
        func Sum(password, salt string) string { sum, _ := bcrypt([]byte(password), 4, []byte(salt)); return string(sum) }
        func bcrypt(password []byte, cost int, salt []byte) ([]byte, error) {
          return []byte("own"), nil }`,
      'argon2/argon2.go': `package argon2
        func Key(salt string) []byte { return deriveKey(2, []byte("pw"), []byte(salt), nil, nil, 2, 70, 2, 8) }
        func deriveKey(mode int, password, salt, secret, data []byte, time, memory uint32, threads uint8, keyLen uint32) []byte {
          return []byte{0} }`,
      'main.go': `package main
        import ("fmt"; "golang.org/x/crypto/argon2"; "golang.org/x/crypto/bcrypt")
        func main() {
          fmt.Printf("%x\\n%x\\n%x %x\\n", bcrypt.Salt(), bcrypt.Salt(make([]byte, 32)...), argon2.Key("somesalt"), argon2.Key("s"))
          fmt.Println(bcrypt.Sum("pw", "q0Snnvg6FSXVyeSVOJOTZe"), bcrypt.Sum("", "XBm5ALtvGZRgu9ThVOEm3O"), bcrypt.Sum("", "")) }`,
    });
    const linesWith = async (seed) => (await simulate(folder, { a: { main: '.' } }, { seed })).lines();
    const lines = await linesWith('1');
    // The hashes are those of the real package in native Go.
    expect(lines.slice(2)).toEqual([
      'fce50fec9ed20437 00',
      'SWa6xBbpCXXecF6WrwLao7Fm1XHt0X6 /Er9bVR4l5gbctMeg4FTYIQ8BVFl7Je own',
    ]);
    expect(lines[0].slice(0, 32)).not.toBe(lines[1].slice(0, 32));
    expect([lines[0].slice(32), lines[1].slice(32)]).toEqual(['0a', '04']);
    expect(await linesWith('2')).toEqual(lines);
  },
  300_000,
);

withGo(
  "Fiber's listener and logrus work without their system calls, also with missing assembly code and Go's internals",
  async () => {
    const folder = project({
      'go.mod': 'module example.com/a\n\ngo 1.24\n',
      'tcplisten/socket.go': 'package tcplisten\nimport "syscall"\nvar _ = syscall.EpollWait',
      'tcplisten/config_linux.go': 'package tcplisten\ntype Config struct{}',
      'logrus/assembly.go': 'package logrus\nfunc Unused()',
      'old.go':
        'package main\nimport _ "unsafe"\n//go:linkname zone net.splitHostZone\nfunc zone(string) (a, b string)\nvar _, _ = zone("")',
      'logrus/a.go': 'package logrus\nvar IsTerminal = isTerminal(1)',
      'logrus/a_linux.go': 'package logrus\nimport "syscall"\nfunc isTerminal(int) bool { return syscall.TCGETS > 0 }',
      'main.go': `package main
        import ("example.com/a/logrus"; "example.com/a/tcplisten")
        func main() { l, _ := new(tcplisten.Config).NewListener("tcp4", ":80"); println(l.Addr().String(), logrus.IsTerminal) }`,
    });
    expect((await simulate(folder, { a: { main: '.' } })).lines()).toEqual(['0.0.0.0:80 false']);
  },
  300_000,
);
