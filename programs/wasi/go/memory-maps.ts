/**
 * Adds `mmap` and `flock` to Go's syscall package, because WASI has neither and embedded databases need both.
 *
 * A mapping is a copy of the file that every write of the process updates. That is coherent, because a machine has one
 * process. Stores to a shared mapping cannot be observed, so a crash would lose data that Linux keeps. A writable shared
 * mapping of a file therefore fails with ENODEV.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MEMORY } from '../../os/base/system.ts';
import type { Toolchain } from './toolchain.ts';

/** The functions that are renamed so that SOURCE can wrap them, by file. */
const WRAPPED = { 'fs_wasip1.go': ['Write', 'Pwrite', 'Ftruncate', 'Close'], 'syscall_wasip1.go': ['Syscall'] };

/** The memory that large mappings leave to the heap, in bytes. */
const HEAP_RESERVE = 128 << 20;

/** Large mappings are outside the heap, where a failed allocation is fatal and their size would delay collections. */
const ALLOCATOR = `package runtime

import "unsafe"

//go:linkname allocateRegion syscall.allocateRegion
func allocateRegion(n uintptr) unsafe.Pointer {
	var p uintptr
	systemstack(func() {
		lock(&memlock)
		if p = uintptr(memAllocNoGrow(n)); p == 0 && bloc+n <= ${MEMORY.total - HEAP_RESERVE} {
			p = uintptr(sbrk(n))
		}
		unlock(&memlock)
	})
	return unsafe.Pointer(p)
}

//go:linkname freeRegion syscall.freeRegion
func freeRegion(p unsafe.Pointer, n uintptr) { sysFreeOS(p, memRound(n)) }
`;

const SOURCE = `package syscall

import "unsafe"

//go:linkname allocateRegion
func allocateRegion(n uintptr) unsafe.Pointer

//go:linkname freeRegion
func freeRegion(p unsafe.Pointer, n uintptr)

//go:wasmimport orrery mapping_rejected
func reportMapping(length int64) uint32

const (
	EWOULDBLOCK = EAGAIN
	SYS_MADVISE = 28

	LOCK_SH, LOCK_EX, LOCK_NB, LOCK_UN                       = 1, 2, 4, 8
	PROT_NONE, PROT_READ, PROT_WRITE                         = 0, 1, 2
	MAP_SHARED, MAP_PRIVATE, MAP_ANON, MAP_ANONYMOUS         = 1, 2, 0x20, 0x20
	MADV_NORMAL, MADV_RANDOM, MADV_SEQUENTIAL, MADV_WILLNEED = 0, 1, 2, 3
)

type fileIdentity struct{ device, inode uint64 }

type fileMapping struct {
	file   fileIdentity
	offset int64
	data   []byte
	filled int64 // All bytes from here on are zero.
}

type fileLock struct {
	file    fileIdentity
	fd, how int
}

var (
	fileMappings []*fileMapping
	fileLocks    []fileLock
	regions      [][]byte
)

func allocateMapping(length int) ([]byte, error) {
	if length < 32<<20 {
		return make([]byte, length), nil
	}
	start := allocateRegion(uintptr(length))
	if start == nil {
		reportMapping(int64(length))
		return nil, ENOMEM
	}
	data := unsafe.Slice((*byte)(start), length)
	regions = append(regions, data)
	return data, nil
}

func identify(fd int) (fileIdentity, error) {
	var stat Stat_t
	if err := Fstat(fd, &stat); err != nil {
		return fileIdentity{}, err
	}
	if stat.Filetype != FILETYPE_REGULAR_FILE && stat.Filetype != FILETYPE_DIRECTORY {
		return fileIdentity{}, ENODEV
	}
	return fileIdentity{stat.Dev, stat.Ino}, nil
}

// without returns a copy, because another goroutine may be iterating over the list.
func without[T any](list []T, isRemoved func(T) bool) (rest []T) {
	for _, one := range list {
		if !isRemoved(one) {
			rest = append(rest, one)
		}
	}
	return rest
}

func mappingsOf(fd int) []*fileMapping {
	if len(fileMappings) == 0 {
		return nil
	}
	file, err := identify(fd)
	return without(fileMappings, func(m *fileMapping) bool { return err != nil || m.file != file })
}

func (m *fileMapping) update(b []byte, offset int64) {
	at := offset - m.offset
	if from, to := max(at, 0), min(at+int64(len(b)), int64(len(m.data))); from < to {
		copy(m.data[from:to], b[from-at:])
		m.filled = max(m.filled, to)
	}
}

func Mmap(fd int, offset int64, length int, prot int, flags int) ([]byte, error) {
	if length <= 0 || offset < 0 || offset%4096 != 0 {
		return nil, EINVAL
	}
	if flags&MAP_ANON != 0 {
		return allocateMapping(length)
	}
	file, err := identify(fd)
	if err != nil {
		return nil, err
	}
	isShared := flags&MAP_SHARED != 0
	if isShared && prot&PROT_WRITE != 0 {
		return nil, ENODEV
	}
	data, err := allocateMapping(length)
	if err != nil {
		return nil, err
	}
	m := &fileMapping{file: file, offset: offset, data: data}
	for m.filled < int64(length) {
		n, err := Pread(fd, m.data[m.filled:], offset+m.filled)
		if err != nil {
			Munmap(data)
			return nil, err
		}
		if n == 0 {
			break
		}
		m.filled += int64(n)
	}
	if isShared {
		fileMappings = append(fileMappings, m)
	}
	return m.data, nil
}

func Munmap(b []byte) error {
	if len(b) == 0 {
		return EINVAL
	}
	fileMappings = without(fileMappings, func(m *fileMapping) bool { return &m.data[0] == &b[0] })
	for _, region := range regions {
		if &region[0] == &b[0] {
			regions = without(regions, func(one []byte) bool { return &one[0] == &b[0] })
			freeRegion(unsafe.Pointer(&region[0]), uintptr(len(region)))
		}
	}
	return nil
}

func Madvise(b []byte, advice int) error { return nil }
func Mlock(b []byte) error               { return nil }
func Munlock(b []byte) error             { return nil }
func Fdatasync(fd int) error             { return Fsync(fd) }

func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {
	if trap == SYS_MADVISE {
		return 0, 0, 0
	}
	return plainSyscall(trap, a1, a2, a3)
}

// Flock fails with EDEADLK where it would wait, because only this process can hold the lock.
func Flock(fd int, how int) error {
	file, err := identify(fd)
	if err != nil {
		return err
	}
	kind := how &^ LOCK_NB
	if kind != LOCK_SH && kind != LOCK_EX && kind != LOCK_UN {
		return EINVAL
	}
	unlockFile(fd)
	if kind == LOCK_UN {
		return nil
	}
	for _, held := range fileLocks {
		if held.file == file && (held.how == LOCK_EX || kind == LOCK_EX) {
			if how&LOCK_NB != 0 {
				return EWOULDBLOCK
			}
			return EDEADLK
		}
	}
	fileLocks = append(fileLocks, fileLock{file, fd, kind})
	return nil
}

func unlockFile(fd int) {
	fileLocks = without(fileLocks, func(held fileLock) bool { return held.fd == fd })
}

func Close(fd int) error {
	unlockFile(fd)
	return plainClose(fd)
}

func Write(fd int, b []byte) (int, error) {
	n, err := plainWrite(fd, b)
	if err == nil {
		for _, m := range mappingsOf(fd) {
			if end, err := Seek(fd, 0, 1); err == nil {
				m.update(b[:n], end-int64(n))
			}
		}
	}
	return n, err
}

func Pwrite(fd int, b []byte, offset int64) (int, error) {
	n, err := plainPwrite(fd, b, offset)
	if err == nil {
		for _, m := range mappingsOf(fd) {
			m.update(b[:n], offset)
		}
	}
	return n, err
}

func Ftruncate(fd int, length int64) error {
	err := plainFtruncate(fd, length)
	if err == nil {
		for _, m := range mappingsOf(fd) {
			if end := max(length-m.offset, 0); end < m.filled {
				clear(m.data[end:m.filled])
				m.filled = end
			}
		}
	}
	return err
}
`;

/** Returns an overlay of the standard library, with the files for `mmap` and `flock` added. */
export function withMemoryMaps(
  overlay: Record<string, string>,
  { goroot, version }: Toolchain,
): Record<string, string> {
  const folder = join(goroot, 'src', 'syscall');
  const files = {
    ...overlay,
    [join(folder, 'orrery_mmap_wasip1.go')]: SOURCE,
    [join(goroot, 'src', 'runtime', 'orrery_mmap_wasip1.go')]: ALLOCATOR,
  };
  for (const [base, names] of Object.entries(WRAPPED)) {
    const file = join(folder, base);
    let text = overlay[file] ?? readFileSync(file, 'utf8');
    for (const name of names) {
      if (!text.includes(`\nfunc ${name}(`))
        throw new Error(`${file} of ${version} has no func ${name}. Use Go 1.24 to 1.26, or upgrade Orrery.`);
      text = text.replace(`\nfunc ${name}(`, `\nfunc plain${name}(`);
    }
    files[file] = text;
  }
  return files;
}
